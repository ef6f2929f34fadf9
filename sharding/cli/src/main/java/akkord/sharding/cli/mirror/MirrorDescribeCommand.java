package akkord.sharding.cli.mirror;

import akkord.protocol.grpc.v1.DescribeMirrorRequest;
import akkord.protocol.grpc.v1.MirrorDescription;
import akkord.protocol.grpc.v1.MirrorPartition;
import akkord.protocol.grpc.v1.MirrorSummary;
import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.sharding.cli.ReportCommand;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord mirror describe}. */
@Command(
        name = "describe",
        description = "Show a mirror's topics with their lag, and what does not follow.",
        footer = {"", "Example:", "  akkord mirror describe old --partitions"})
final class MirrorDescribeCommand extends ReportCommand {

    @Parameters(paramLabel = "NAME", description = "The mirror's name.")
    private String name = "";

    @Option(names = "--partitions", description = "Show every partition.")
    private boolean showsPartitions;

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            DescribeMirrorRequest request =
                    DescribeMirrorRequest.newBuilder().setName(name).build();
            MirrorDescription mirror = client.call(MirrorsMethods.DESCRIBE, request, MirrorCommand.ANSWER_WITHIN);
            if (isJson()) out().println(MessageJson.of(mirror));
            else print(mirror, out());
        }
        return 0;
    }

    private void print(MirrorDescription mirror, PrintWriter out) {
        MirrorSummary summary = mirror.getSummary();
        out.println("Mirror " + name + " from " + summary.getServers() + ": " + summary.getState() + ", "
                + MirrorText.size(summary) + ", lag " + Quantities.count(summary.getLagRecords(), "record") + " and "
                + MirrorText.seconds(summary.getLagMs()));
        if (!mirror.getTopics().isEmpty()) out.println(settings(mirror));
        if (mirror.getPartitionsCount() > 0) {
            out.println();
            (showsPartitions ? partitions(mirror) : topics(mirror)).print(out);
        }
        if (mirror.getPromotedTopicsCount() > 0)
            out.println("Promoted: " + String.join(", ", mirror.getPromotedTopicsList()));
        printProblems(mirror, out);
        MirrorText.printNotes(mirror.getNotesList(), out);
    }

    private static String settings(MirrorDescription mirror) {
        StringJoiner settings =
                new StringJoiner("; ").add("Topics: " + mirror.getTopics()).add("groups: " + mirror.getGroups());
        if (mirror.getMaxBytesPerSecond() > 0)
            settings.add("at most " + Quantities.size(mirror.getMaxBytesPerSecond()) + "/s");
        if (mirror.getAcls()) settings.add("ACLs follow");
        if (!mirror.getSite().isEmpty()) settings.add("covers the site at " + mirror.getSite());
        if (!mirror.getSchemaRegistry().isEmpty()) settings.add("schemas follow " + mirror.getSchemaRegistry());
        if (mirror.getSkipLostRecords()) settings.add("skips lost records");
        return settings.toString();
    }

    private static Table partitions(MirrorDescription mirror) {
        Table table = new Table("TOPIC", "PARTITION", "STATE", "END", "SOURCE-END", "LAG", "BEHIND");
        for (MirrorPartition one : mirror.getPartitionsList())
            table.row(
                    one.getTopic(),
                    one.getPartition(),
                    MirrorText.state(one.getState()),
                    offset(one.getEndOffset()),
                    offset(one.getSourceEndOffset()),
                    one.getLagRecords(),
                    MirrorText.seconds(one.getLagMs()));
        return table;
    }

    private static String offset(long offset) {
        return offset < 0 ? "-" : Long.toString(offset);
    }

    private static Table topics(MirrorDescription mirror) {
        Table table = new Table("TOPIC", "PARTITIONS", "STATE", "LAG", "BEHIND");
        mirror.getPartitionsList().stream()
                .collect(Collectors.groupingBy(MirrorPartition::getTopic, TreeMap::new, Collectors.toList()))
                .forEach((topic, all) -> table.row(
                        topic,
                        all.size(),
                        all.stream()
                                .map(MirrorPartition::getState)
                                .distinct()
                                .sorted()
                                .map(MirrorText::state)
                                .collect(Collectors.joining(", ")),
                        all.stream().mapToLong(MirrorPartition::getLagRecords).sum(),
                        MirrorText.seconds(all.stream()
                                .mapToLong(MirrorPartition::getLagMs)
                                .max()
                                .orElse(0))));
        return table;
    }

    /** An unreachable source is one line, however many partitions wait for it. */
    private static void printProblems(MirrorDescription mirror, PrintWriter out) {
        mirror.getPartitionsList().stream()
                .filter(partition -> !partition.getProblem().isEmpty())
                .collect(Collectors.groupingBy(MirrorPartition::getProblem, LinkedHashMap::new, Collectors.toList()))
                .forEach((problem, all) -> out.println(all.get(0).getTopic() + "-"
                        + all.get(0).getPartition() + (all.size() > 1 ? " and " + (all.size() - 1) + " more" : "")
                        + ": " + MirrorText.printable(problem)));
    }
}
