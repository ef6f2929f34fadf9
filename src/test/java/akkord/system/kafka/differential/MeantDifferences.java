package akkord.system.kafka.differential;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Where Akkord means to answer otherwise than Apache Kafka 4.3.1. One that no longer occurs fails the test. */
final class MeantDifferences {

    record Meant(String step, String path, String why) {

        boolean covers(Step asked, String at) {
            return Pattern.matches(step, asked.name()) && Pattern.matches(path, at);
        }
    }

    private static final String ANY = ".*";
    private static final String ALL_OF_A_NODE = "settings: all of a node";

    static final List<Meant> ALL = List.of(
            new Meant(ANY, ".*/errorMessage", "Akkord says why also where Kafka leaves it at the code"),
            new Meant(
                    ANY,
                    ".*/configs(#|\\[(errors.deadletterqueue.group.enable|max.decompressed.message.bytes"
                            + "|remote.copy.lag.bytes|remote.copy.lag.ms)\\].*)",
                    "settings of topics that came with Kafka 4.4"),
            new Meant(ANY, ".*/configs\\[akkord\\..*", "a setting of Akkord's own"),
            new Meant(ANY, ".*/configs\\[confluent\\..*", "a setting of schema validation, under Confluent's name"),
            new Meant(
                    ALL_OF_A_NODE,
                    ".*/configs\\[replica\\.alter\\.log\\.dirs\\.io\\.max\\.bytes\\.per\\.second\\].*",
                    "Kafka does not list it"),
            new Meant(ALL_OF_A_NODE, ".*/configs\\[(balance|space)\\..*", "a setting of Akkord's own"),
            new Meant(
                    ALL_OF_A_NODE,
                    ".*/configs\\[(leader|follower)\\.replication\\.throttled\\.rate\\].*",
                    "Kafka does not list it"),
            new Meant(
                    ALL_OF_A_NODE,
                    ".*/configs\\[(super\\.users|allow\\.everyone\\.if\\.no\\.acl\\.found)\\].*",
                    "Kafka leaves these to its authorizer"),
            new Meant(
                    ALL_OF_A_NODE,
                    ".*/configs\\[socket\\.listen\\.backlog\\.size\\]/value",
                    "with Kafka's 50, clients that connect at once wait a second each"),
            new Meant(
                    ALL_OF_A_NODE,
                    ".*/configs\\[(default\\.replication\\.factor|min\\.insync\\.replicas)\\]/value",
                    "Akkord's defaults are three replicas, and a majority of them in sync"),
            new Meant("log folders", ".*/partitionSize", "records that were deleted take no space any more"),
            new Meant(
                    ANY,
                    ".*/configs\\[min.insync.replicas\\]/(configSource|synonyms.*)",
                    "Kafka writes this default into a new cluster's own settings; Akkord leaves it a default"),
            new Meant(
                    "settings: .*",
                    ".*/synonyms.*",
                    "Akkord names the one setting of the node that decides, also when it has its default"),
            new Meant(
                    ALL_OF_A_NODE,
                    ".*/configs\\[(errors\\.deadletterqueue\\..*|producer\\.id\\.expiration\\.check\\.interval\\.ms"
                            + "|group\\.streams\\.(acceptable\\.recovery\\.lag|assignors|(min\\.)?task\\.offset\\.interval\\.ms"
                            + "|rack\\.aware\\.assignment\\.tags))\\].*",
                    "settings that came with Kafka 4.4, and one that Kafka keeps to itself"),
            new Meant(
                    ALL_OF_A_NODE,
                    ".*/configs\\[(config\\.providers|cordoned\\.log\\.dirs|follower\\.fetch\\..*"
                            + "|(group|share)\\.coordinator\\.cached\\..*|listeners|listener\\.security\\..*|metric\\.reporters"
                            + "|principal\\.builder\\.class|remote\\..*|sasl\\..*|ssl\\..*)\\]/readOnly",
                    "what has no effect cannot be set"),
            new Meant(
                    ALL_OF_A_NODE,
                    ".*/configs\\[(advertised\\.listeners|listeners|log\\.dirs?|controller\\.(listener\\.names|quorum\\.voters)"
                            + "|offsets\\.topic\\.replication\\.factor)\\]/(value|configSource)",
                    "each its own addresses and folders, and what this test sets for Kafka"),
            new Meant(
                    ALL_OF_A_NODE,
                    ".*/configs\\[(socket\\.send|replica\\.socket\\.receive)\\.buffer\\.bytes\\]/value",
                    "the system fits it to the connection"),
            new Meant(
                    ALL_OF_A_NODE,
                    ".*/configs\\[sasl\\.enabled\\.mechanisms\\]/value",
                    "the default is SCRAM, which needs no other server"),
            new Meant(
                    "settings: a node's logger",
                    ".*/(value|configType)",
                    "each has its own level; that it is text, Kafka does not say"),
            new Meant("versions.*", "/apiKeys.*", "not every request kind is offered, and some in newer versions"),
            new Meant(
                    "versions.*",
                    "/(supported|finalized)Features.*",
                    "only levels of what is offered, and none can be changed"),
            new Meant(
                    "alter: an unknown operation",
                    ".*/errorCode",
                    "INVALID_REQUEST; Kafka answers UNKNOWN_SERVER_ERROR"),
            new Meant(
                    "produce: (a record without key, compacted|one left out|its next epoch, not from 0|its epoch before"
                            + "|the stranger's next but one)",
                    ".*/logStartOffset",
                    "a refused batch has no place in the log"),
            new Meant(
                    "transaction: fetch .*",
                    ".*/record(Bytes|sSizeInBytes)",
                    "each its own producer ids and times; a marker says more of its transaction"),
            new Meant(
                    "fetch: an unknown .*",
                    ".*/abortedTransactions#?",
                    "nothing was read, so the list is absent rather than empty"));

    private final Set<Meant> met = new HashSet<>();

    boolean isMeant(Step step, String path) {
        boolean meant = false;
        for (Meant each : ALL)
            if (each.covers(step, path)) {
                met.add(each);
                meant = true;
            }
        return meant;
    }

    List<Meant> neverMet() {
        return ALL.stream().filter(each -> !met.contains(each)).toList();
    }
}
