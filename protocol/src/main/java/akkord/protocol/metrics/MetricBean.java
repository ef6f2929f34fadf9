package akkord.protocol.metrics;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.ReflectionException;

/** One series with the attributes that Kafka's gauges, meters and histograms have. One thread updates it, any reads it. */
final class MetricBean implements DynamicMBean {

    private static final List<String> RATES = List.of("OneMinuteRate", "FiveMinuteRate", "FifteenMinuteRate");
    private static final List<Integer> RATE_SECONDS = List.of(60, 300, 900);
    private static final Map<String, Double> QUANTILES = Map.of(
            "Min", 0.0,
            "50thPercentile", 0.5,
            "75thPercentile", 0.75,
            "95thPercentile", 0.95,
            "98thPercentile", 0.98,
            "99thPercentile", 0.99,
            "999thPercentile", 0.999,
            "Max", 1.0);

    private final Metric metric;
    private volatile Map<String, Object> attributes = Map.of();
    private double count;
    private double atSeconds;

    MetricBean(Metric metric) {
        this.metric = metric;
    }

    /** @param seconds since the node has started; more with each call */
    void update(Family family, int series, double seconds) {
        attributes = family instanceof Family.Numbers numbers
                ? of(numbers.values().applyAsDouble(series), seconds)
                : histogram(((Family.Summaries) family).values().get(series));
        atSeconds = seconds;
    }

    boolean isOlderThan(double seconds) {
        return atSeconds < seconds;
    }

    private Map<String, Object> of(double value, double seconds) {
        return switch (metric.kind()) {
            case GAUGE -> Map.of("Value", (long) value);
            case COUNTER -> meter(value, seconds);
            case RATIO -> {
                // Kafka has one of these as a gauge and one as a meter of nanoseconds.
                Map<String, Object> both = meter(count + value * (seconds - atSeconds), seconds);
                both.put("Count", (long) (count * 1e9));
                both.put("RateUnit", TimeUnit.NANOSECONDS);
                both.put("Value", value);
                yield both;
            }
            case DECIMAL, DURATIONS -> Map.of("Value", value);
        };
    }

    private Map<String, Object> meter(double newCount, double seconds) {
        double passed = seconds - atSeconds;
        double rate = Math.max(0, newCount - count) / passed;
        count = newCount;
        Map<String, Object> meter = new HashMap<>();
        meter.put("Count", (long) count);
        meter.put("MeanRate", count / seconds);
        meter.put("RateUnit", TimeUnit.SECONDS);
        for (int i = 0; i < RATES.size(); i++) {
            double before = (Double) attributes.getOrDefault(RATES.get(i), rate);
            meter.put(RATES.get(i), rate + (before - rate) * Math.exp(-passed / RATE_SECONDS.get(i)));
        }
        return meter;
    }

    private static Map<String, Object> histogram(Durations.Summary summary) {
        Map<String, Object> histogram = new HashMap<>();
        histogram.put("Count", summary.count());
        histogram.put("Mean", summary.sumMillis() / Math.max(1, summary.count()));
        QUANTILES.forEach((name, quantile) -> histogram.put(name, summary.quantileMillis(quantile)));
        return histogram;
    }

    @Override
    public Object getAttribute(String name) throws AttributeNotFoundException {
        Object value = attributes.get(name);
        if (value == null) throw new AttributeNotFoundException(name + " is none of " + attributes.keySet());
        return value;
    }

    @Override
    public AttributeList getAttributes(String[] names) {
        Map<String, Object> now = attributes;
        return new AttributeList(Arrays.stream(names)
                .filter(now::containsKey)
                .map(name -> new Attribute(name, now.get(name)))
                .toList());
    }

    @Override
    public MBeanInfo getMBeanInfo() {
        MBeanAttributeInfo[] described = new TreeMap<>(attributes)
                .entrySet().stream()
                        .map(one -> new MBeanAttributeInfo(
                                one.getKey(), one.getValue().getClass().getName(), metric.help(), true, false, false))
                        .toArray(MBeanAttributeInfo[]::new);
        return new MBeanInfo(MetricBean.class.getName(), metric.help(), described, null, null, null);
    }

    @Override
    public void setAttribute(Attribute attribute) throws AttributeNotFoundException {
        throw new AttributeNotFoundException("a metric can only be read");
    }

    @Override
    public AttributeList setAttributes(AttributeList wanted) {
        return new AttributeList();
    }

    @Override
    public Object invoke(String operation, Object[] arguments, String[] signature) throws ReflectionException {
        throw new ReflectionException(new NoSuchMethodException(operation), "a metric has no operations");
    }
}
