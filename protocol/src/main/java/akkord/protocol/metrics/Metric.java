package akkord.protocol.metrics;

import com.google.common.base.CaseFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names and the description of a metric.
 *
 * @param name for Prometheus
 * @param bean for JMX, without the labels; empty if it is for Prometheus only
 */
public record Metric(Kind kind, String name, String bean, String help, List<String> labels) {

    private static final Pattern BEAN = Pattern.compile("([\\w.]+):type=(\\w+),name=(\\w+?)(PerSec|Percent)?");

    /** The type of a metric's values. */
    public enum Kind {
        /** A whole number that may go up and down. */
        GAUGE,
        /** The same with decimals. */
        DECIMAL,
        /** A share of time, from 0 to 1. */
        RATIO,
        COUNTER,
        DURATIONS
    }

    /** Named for Prometheus as the usual rules of its JMX exporter name Kafka's beans. */
    public static Metric of(Kind kind, String bean, String help, String... labels) {
        Matcher parts = BEAN.matcher(bean);
        if (!parts.matches()) throw new IllegalArgumentException("not the name of a metric's bean: " + bean);
        String ending = kind == Kind.COUNTER ? "_total" : kind == Kind.RATIO ? "_percent" : "";
        String name = String.join("_", parts.group(1).replace('.', '_'), parts.group(2), parts.group(3)) + ending;
        return new Metric(kind, name.toLowerCase(Locale.ROOT), bean, help, List.of(labels));
    }

    /** One for which Kafka has no bean: {@code akkord_disk_size_bytes} is also {@code akkord:type=Disk,name=SizeBytes}. */
    public static Metric named(Kind kind, String name, String help, String... labels) {
        String[] parts = name.split("_", 3);
        String bean = "akkord:type=" + camel(parts[1]) + ",name=" + camel(parts[2]);
        return new Metric(kind, name, bean, help, List.of(labels));
    }

    /** For Prometheus only: the JVM has a bean of its own for it, or the name is an exporter's. */
    public static Metric withoutBean(Kind kind, String name, String help, String... labels) {
        return new Metric(kind, name, "", help, List.of(labels));
    }

    private static String camel(String words) {
        return CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, words);
    }

    /** The family of a metric without labels. */
    public Family is(double value) {
        return over(List.of(value), only -> List.of(), only -> only);
    }

    /** One series for each row. Labels and values are asked for while they are written, so that no copy of all is made. */
    public <T> Family over(List<T> rows, Function<T, List<String>> labelsOf, ToDoubleFunction<T> valueOf) {
        return new Family.Numbers(
                this, rows.size(), row -> labelsOf.apply(rows.get(row)), row -> valueOf.applyAsDouble(rows.get(row)));
    }

    /** @param series by their labels */
    public Family timed(Map<List<String>, Durations> series) {
        long now = System.nanoTime();
        var rows = List.copyOf(series.entrySet());
        return new Family.Summaries(
                this,
                rows.size(),
                row -> rows.get(row).getKey(),
                rows.stream().map(row -> row.getValue().read(now)).toList());
    }
}
