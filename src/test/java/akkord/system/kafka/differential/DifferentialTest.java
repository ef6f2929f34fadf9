package akkord.system.kafka.differential;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.RunningNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
class DifferentialTest {

    /** Apache Kafka makes changes known a moment after it has acknowledged them: readers ask again until then. */
    private static final long SETTLING_SECONDS_MAX = 40;

    private static final List<String> SETTINGS = List.of(
            "auto.create.topics.enable=false",
            "transaction.state.log.replication.factor=1",
            "transaction.state.log.min.isr=1");

    @TempDir
    Path folder;

    private final MeantDifferences meant = new MeantDifferences();

    @Test
    void everyAnswerIsApacheKafkasButForWhatIsMeant() throws Exception {
        List<String> different = new ArrayList<>();
        List<Step> steps = Requests.steps();
        try (ApacheKafka kafka = ApacheKafka.start(folder.resolve("kafka"), SETTINGS);
                RunningNode akkord = RunningNode.start(
                        folder.resolve("akkord"),
                        SETTINGS.stream().map(each -> "-Dbroker." + each).toArray(String[]::new));
                Peer theirs = new Peer("Apache Kafka", kafka.port());
                Peer ours = new Peer("Akkord", port(akkord))) {
            for (Step step : steps) different.addAll(differences(step, theirs, ours));
        }
        assertThat(different).as("differences in %d requests", steps.size()).isEmpty();
        assertThat(meant.neverMet()).as("meant differences that did not occur").isEmpty();
    }

    private static int port(RunningNode node) {
        String server = node.kafkaServer();
        return Integer.parseInt(server.substring(server.lastIndexOf(':') + 1));
    }

    private List<String> differences(Step step, Peer theirs, Peer ours) throws InterruptedException {
        List<String> found = askBoth(step, theirs, ours);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLING_SECONDS_MAX);
        while (!found.isEmpty() && !step.changes() && System.nanoTime() < deadline) {
            found = askBoth(step, theirs, ours);
        }
        return found;
    }

    private List<String> askBoth(Step step, Peer theirs, Peer ours) {
        Map<String, String> expected = answer(step, theirs);
        Map<String, String> actual = answer(step, ours);
        List<String> found = new ArrayList<>();
        TreeSet<String> paths = new TreeSet<>(expected.keySet());
        paths.addAll(actual.keySet());
        for (String path : paths) {
            String one = expected.getOrDefault(path, "(absent)");
            String other = actual.getOrDefault(path, "(absent)");
            if (!one.equals(other) && !meant.isMeant(step, path))
                found.add(step + " " + path + ": Apache Kafka " + one + ", Akkord " + other);
        }
        return found;
    }

    private static Map<String, String> answer(Step step, Peer peer) {
        ApiMessage request = step.request().apply(peer);
        ApiMessage answer = peer.ask(step.key(), step.version(), request);
        if (isToBeSentAgain(answer)) answer = peer.ask(step.key(), step.version(), request);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLING_SECONDS_MAX);
        while (isEnding(answer) && System.nanoTime() < deadline) answer = peer.ask(step.key(), step.version(), request);
        return Fields.of(
                Peer.tree(answer, step.version()),
                peer.topicIds(),
                peer.producer().id());
    }

    /** Akkord first refuses a batch with a gap before it as if the leader had changed: every client then sends it again. */
    private static boolean isToBeSentAgain(ApiMessage answer) {
        return answer instanceof ProduceResponseData produced
                && produced.responses().stream()
                        .flatMap(topic -> topic.partitionResponses().stream())
                        .anyMatch(partition -> partition.errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code());
    }

    /** How a transaction ends is answered before its partitions know it, and what comes next may be sooner. */
    private static boolean isEnding(ApiMessage answer) {
        return answer instanceof DescribeTransactionsResponseData described
                && described.transactionStates().stream()
                        .anyMatch(each -> each.transactionState().startsWith("Prepare"));
    }
}
