package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Two producers and a consumer at work on a replicated topic, and what they were promised. */
final class PromisedLoad implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PromisedLoad.class);
    private static final int RECORDS_MIN = 1_000;
    private static final long PAUSE_NANOS = 500_000;

    final ReplicatedTopic topic;
    private final Promises promises = new Promises();
    private final PromiseWriter one;
    private final PromiseWriter two;
    private final PromiseReader reader;
    private final List<PromiseWriter> patient = new ArrayList<>();
    private final List<PromiseReader> readersInRacks = new ArrayList<>();
    private final LongSupplier pauseNanos;
    private Set<Integer> removed = Set.of();

    /** @param topic is closed with this */
    PromisedLoad(ReplicatedTopic topic) {
        this(topic, PAUSE_NANOS);
    }

    /** @param pauseNanos of each producer between two records */
    PromisedLoad(ReplicatedTopic topic, long pauseNanos) {
        this.topic = topic;
        this.pauseNanos = topic.pauseOfProducers(pauseNanos);
        this.one = writer("a");
        this.two = writer("b");
        this.reader = new PromiseReader(topic.servers(), topic.topic, topic.partitions);
    }

    private PromiseWriter writer(String name) {
        return new PromiseWriter(
                name,
                topic.servers(),
                topic.topic,
                topic.partitions,
                promises,
                pauseNanos,
                PromiseWriter.ANSWER_MILLIS_MAX);
    }

    /** One more producer, which waits as long as it takes for whatever it is told. */
    PromisedLoad withPatience() {
        patient.add(PromiseWriter.patient("patient", topic, promises, pauseNanos));
        return this;
    }

    /** One more consumer, in a rack. It is checked and closed with the other one. */
    PromiseReader readerIn(String rack) {
        PromiseReader added = new PromiseReader(topic.servers(), topic.topic, topic.partitions, rack);
        readersInRacks.add(added);
        return added;
    }

    /**
     * One fault, and its end: nodes that have ended are started again, and all are waited for. Returns, and prints, what
     * it was and how long nothing was acknowledged.
     */
    String strike(String what, Runnable fault) {
        String leads = ", node " + topic.leader().nodeId() + " leads, " + topic.controller() + " controls";
        writers().forEach(PromiseWriter::takeLongestGap);
        fault.run();
        removed = topic.superviseUntilWhole();
        long gapMillis =
                Math.max(one.takeLongestGap().toMillis(), two.takeLongestGap().toMillis());
        String told = what + leads + (removed.isEmpty() ? "" : ", removed " + removed) + ": " + gapMillis + " ms";
        LOG.info("{}", told);
        return told;
    }

    /** How long the patient were told nothing, at the longest, in a strike that goes on. */
    Duration patientGap() {
        return patient.stream()
                .map(PromiseWriter::longestGap)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    /** Nodes that the others have removed because of the last fault: they came back by themselves. */
    Set<Integer> removed() {
        return removed;
    }

    /** Until that many more records are acknowledged. */
    void awaitProgress(int records) {
        int target = promises.count() + records;
        Eventually.holds(
                records + " more acknowledgements", ReplicatedTopic.HEALED_WITHIN, () -> promises.count() >= target);
    }

    /** Until the patient, too, are told what has become of all they had sent when this began, in every partition. */
    void awaitPatience() {
        // as many in flight as may be, all of them in one partition
        long more = (long) PromiseWriter.IN_FLIGHT_MAX * topic.partitions + RECORDS_MIN;
        for (PromiseWriter writer : patient) {
            long target = writer.acknowledged() + more;
            Eventually.holds(
                    more + " more acknowledgements of one who is patient",
                    ReplicatedTopic.HEALED_WITHIN,
                    () -> writer.acknowledged() >= target);
        }
    }

    /** Ends the load; then all that was acknowledged was read once and in order, and is on every replica. */
    void endAndCompare() throws Exception {
        end();
        // who has only now noticed that the others have removed it comes back first
        topic.superviseUntilWhole();
        assertThat(reader.end(promises)).isEmpty();
        for (PromiseReader each : readersInRacks) assertThat(each.end(promises)).isEmpty();
        topic.stopAndCompare(promises);
    }

    /** The same where nodes have come and gone. @param nodes those that run now */
    void endAndCompareOn(List<RunningNode> nodes) throws Exception {
        end();
        topic.awaitWhole();
        assertThat(reader.end(promises)).isEmpty();
        topic.stopAndCompare(promises, nodes);
    }

    /** Nothing more is written. */
    void end() {
        writers().forEach(PromiseWriter::end);
        LOG.info("{} records acknowledged", promises.count());
        assertThat(promises.count()).as(topic::logTails).isGreaterThan(RECORDS_MIN);
        for (PromiseWriter writer : writers())
            assertThat(writer.refused())
                    .as(() -> writer.lastRefusal() + "\n" + topic.logTails())
                    .isZero();
    }

    private List<PromiseWriter> writers() {
        return Stream.concat(Stream.of(one, two), patient.stream()).toList();
    }

    @Override
    public void close() {
        writers().forEach(PromiseWriter::close);
        reader.close();
        readersInRacks.forEach(PromiseReader::close);
        topic.close();
    }
}
