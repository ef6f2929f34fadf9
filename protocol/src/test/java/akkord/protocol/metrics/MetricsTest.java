package akkord.protocol.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import akkord.protocol.metrics.Metric.Kind;
import akkord.protocol.metrics.TopicTraffic.Count;
import com.google.common.collect.ImmutableList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class MetricsTest {

    private static final Metric SIZE = Metric.of(Kind.GAUGE, "kafka.log:type=Log,name=Size", "Bytes.", "partition");
    private static final Metric BYTES =
            Metric.of(Kind.COUNTER, "kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec", "Bytes.");

    private final MBeanServer server = MBeanServerFactory.newMBeanServer();

    @Test
    void aQuantileIsCloseToWhatWasRecordedAtEveryScale() {
        for (long micros = 1; micros < 1e12; micros += 1 + micros / 7) {
            Durations durations = new Durations();
            durations.record(0, 98);
            durations.record(micros * 1000, 1);
            durations.record(Long.MAX_VALUE, 1);
            assertThat(durations.read(System.nanoTime()).quantileMillis(0.99))
                    .isCloseTo(micros / 1e3, withinPercentage(6.3));
        }
    }

    @Test
    void quantilesForgetAndCountsDoNot() {
        Durations durations = new Durations();
        long start = System.nanoTime();
        durations.record(5_000_000, 3);
        assertThat(durations.read(start + TimeUnit.SECONDS.toNanos(70)).quantileMillis(1))
                .isPositive();
        Durations.Summary later = durations.read(start + TimeUnit.SECONDS.toNanos(140));
        assertThat(later.quantileMillis(1)).isZero();
        assertThat(later.count()).isEqualTo(3);
        assertThat(later.sumMillis()).isEqualTo(15);
    }

    @Test
    void theTotalKeepsWhatADeletedTopicHasCounted() {
        Traffic traffic = new Traffic();
        traffic.of("stays").fetched(1);
        traffic.of("goes").fetched(2);
        traffic.keepOnly(Set.of("stays"));
        assertThat(traffic.topics()).containsOnlyKeys("stays");
        assertThat(traffic.total().get(Count.BYTES_OUT)).isEqualTo(3);
    }

    @Test
    void aLongTextComesInSmallPiecesWithEachLineOnce() {
        List<String> pieces = ImmutableList.copyOf(new PrometheusText(List.of(sizes(10_000), BYTES.is(0.5))));
        assertThat(pieces).hasSizeGreaterThan(5).allMatch(piece -> piece.length() < 70_000);
        List<String> lines = String.join("", pieces).lines().toList();
        assertThat(Set.copyOf(lines)).hasSameSizeAs(lines).hasSize(10_005);
        assertThat(lines)
                .contains(
                        "kafka_log_log_size{partition=\"9999\"} 9999",
                        "kafka_server_brokertopicmetrics_bytesin_total 0.5");
    }

    @Test
    void aMetersRateFadesAsKafkasDoes() throws JMException {
        MetricBeans beans = new MetricBeans(server, 10);
        beans.show(List.of(BYTES.is(6000)), 60);
        beans.show(List.of(BYTES.is(6000)), 120);
        ObjectName name = new ObjectName(BYTES.bean());
        assertThat(server.getAttribute(name, "MeanRate")).isEqualTo(50.0);
        assertThat((Double) server.getAttribute(name, "OneMinuteRate")).isCloseTo(100 / Math.E, withinPercentage(1));
    }

    @Test
    void beansComeAndGoAndTheLargestFamilyGivesWay() throws JMException {
        MetricBeans beans = new MetricBeans(server, 10);
        ObjectName ours = new ObjectName("kafka.*:*");
        beans.show(List.of(sizes(9), BYTES.is(1)), 1);
        assertThat(server.queryNames(ours, null)).hasSize(10);
        beans.show(List.of(sizes(10), BYTES.is(1)), 2);
        assertThat(server.queryNames(ours, null)).containsExactly(new ObjectName(BYTES.bean()));
        beans.removeAll();
        assertThat(server.queryNames(ours, null)).isEmpty();
    }

    private static Family sizes(int partitions) {
        return SIZE.over(
                IntStream.range(0, partitions).boxed().toList(),
                number -> List.of(number.toString()),
                number -> number);
    }
}
