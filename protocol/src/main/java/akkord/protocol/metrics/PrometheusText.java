package akkord.protocol.metrics;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Families in the text format 0.0.4 of Prometheus, a piece at a time: the whole, megabytes of it, is never in memory. */
public final class PrometheusText implements Iterator<String> {

    private static final int PIECE_CHARS = 64 << 10;

    /** Spelt as the JMX exporter spells them. They are gauges as there, since Prometheus respells those of a summary. */
    private static final List<String> QUANTILES = List.of("0.50", "0.75", "0.95", "0.98", "0.99", "0.999");

    private final Deque<Family> left;
    private final StringBuilder text = new StringBuilder();
    private int series;

    public PrometheusText(List<Family> families) {
        this.left = new ArrayDeque<>(families);
    }

    @Override
    public boolean hasNext() {
        return !left.isEmpty();
    }

    @Override
    public String next() {
        text.setLength(0);
        do {
            Family family = left.element();
            if (family instanceof Family.Summaries summaries) write(summaries);
            else if (!continueWriting((Family.Numbers) family)) break;
            left.remove();
            series = 0;
        } while (hasNext() && text.length() < PIECE_CHARS);
        return text.toString();
    }

    /** False if the piece is full before the family's end. */
    private boolean continueWriting(Family.Numbers family) {
        Metric metric = family.metric();
        if (series == 0) head(metric.name(), metric.kind() == Metric.Kind.COUNTER ? "counter" : "gauge", metric.help());
        while (series < family.size()) {
            line(
                    metric.name(),
                    metric.labels(),
                    family.labels().apply(series),
                    family.values().applyAsDouble(series));
            series++;
            if (text.length() >= PIECE_CHARS) break;
        }
        return series == family.size();
    }

    private void write(Family.Summaries family) {
        Metric metric = family.metric();
        head(metric.name(), "gauge", metric.help());
        for (int row = 0; row < family.size(); row++)
            for (String quantile : QUANTILES)
                line(
                        metric.name(),
                        with(metric.labels(), "quantile"),
                        with(family.labels().apply(row), quantile),
                        family.values().get(row).quantileMillis(Double.parseDouble(quantile)));
        write(family, metric.name() + "_count", summary -> (double) summary.count());
        write(family, metric.name() + "_sum", Durations.Summary::sumMillis);
    }

    private void write(Family.Summaries family, String name, ToDoubleFunction<Durations.Summary> part) {
        head(name, "counter", family.metric().help());
        for (int row = 0; row < family.size(); row++)
            line(
                    name,
                    family.metric().labels(),
                    family.labels().apply(row),
                    part.applyAsDouble(family.values().get(row)));
    }

    private static List<String> with(List<String> some, String more) {
        return Stream.concat(some.stream(), Stream.of(more)).toList();
    }

    private void head(String name, String type, String help) {
        text.append("# HELP ").append(name).append(' ').append(help).append('\n');
        text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
    }

    private void line(String name, List<String> labels, List<String> values, double value) {
        text.append(name);
        for (int i = 0; i < values.size(); i++)
            text.append(i == 0 ? '{' : ',')
                    .append(labels.get(i))
                    .append("=\"")
                    .append(escaped(values.get(i)))
                    .append('"');
        text.append(values.isEmpty() ? " " : "} ");
        if (value == Math.rint(value)) text.append((long) value);
        else text.append(value);
        text.append('\n');
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
