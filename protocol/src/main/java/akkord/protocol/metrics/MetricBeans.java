package akkord.protocol.metrics;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a JMX bean for each series, as they come and go. One thread at a time. */
public final class MetricBeans {

    private static final Logger LOG = LoggerFactory.getLogger(MetricBeans.class);
    private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("[\\w./ -]+");

    private final MBeanServer server;
    private final int beansMax;
    private final Map<Series, MetricBean> beans = new HashMap<>();
    private final Map<Series, ObjectName> registered = new HashMap<>();
    private final Set<String> warnedOf = new HashSet<>();

    private record Series(String bean, List<String> labels) {}

    public MetricBeans(MBeanServer server, int beansMax) {
        this.server = server;
        this.beansMax = beansMax;
    }

    /**
     * Where there are too many series the largest families are left out, each as a whole, so that no sum is of a part.
     *
     * @param seconds since the node has started; more with each call
     */
    public void show(List<Family> families, double seconds) {
        long room = beansMax;
        for (Family family :
                families.stream().sorted(Comparator.comparingInt(Family::size)).toList()) {
            String bean = family.metric().bean();
            if (bean.isEmpty()) continue;
            room -= family.size();
            if (room >= 0) for (int series = 0; series < family.size(); series++) show(family, series, seconds);
            else if (warnedOf.add(bean))
                LOG.warn("JMX does not show {}: there would be more beans than akkord.metrics.jmx-beans-max", bean);
        }
        removeOlderThan(seconds);
    }

    public void removeAll() {
        removeOlderThan(Double.MAX_VALUE);
    }

    private void show(Family family, int number, double seconds) {
        Series series = new Series(family.metric().bean(), family.labels().apply(number));
        MetricBean known = beans.get(series);
        MetricBean bean = known != null ? known : new MetricBean(family.metric());
        bean.update(family, number, seconds);
        if (known != null) return;
        beans.put(series, bean);
        try {
            registered.put(
                    series,
                    server.registerMBean(bean, name(family.metric(), series.labels()))
                            .getObjectName());
        } catch (JMException taken) {
            if (warnedOf.add(taken.getClass().getName()))
                LOG.warn(
                        "JMX does not show {}; is there another node in this process? {}",
                        series.bean(),
                        taken.toString());
        }
    }

    private static ObjectName name(Metric metric, List<String> values) throws JMException {
        StringBuilder name = new StringBuilder(metric.bean());
        for (int i = 0; i < values.size(); i++) {
            String value = values.get(i);
            name.append(',').append(metric.labels().get(i)).append('=');
            name.append(NEEDS_NO_QUOTES.matcher(value).matches() ? value : ObjectName.quote(value));
        }
        return new ObjectName(name.toString());
    }

    private void removeOlderThan(double seconds) {
        if (!beans.values().removeIf(bean -> bean.isOlderThan(seconds))) return;
        registered.forEach((series, name) -> {
            if (!beans.containsKey(series)) unregister(name);
        });
        registered.keySet().retainAll(beans.keySet());
    }

    private void unregister(ObjectName name) {
        try {
            server.unregisterMBean(name);
        } catch (JMException gone) {
            LOG.debug("somebody else has removed the bean {}", name, gone);
        }
    }
}
