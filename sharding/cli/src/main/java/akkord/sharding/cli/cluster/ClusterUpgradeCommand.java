package akkord.sharding.cli.cluster;

import akkord.protocol.grpc.v1.DescribeFeaturesRequest;
import akkord.protocol.grpc.v1.DescribeFeaturesResponse;
import akkord.protocol.grpc.v1.FeatureDescription;
import akkord.protocol.grpc.v1.FeaturesMethods;
import akkord.protocol.grpc.v1.NodeFeatures;
import akkord.protocol.grpc.v1.UpgradeFeaturesRequest;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code akkord cluster upgrade}. */
@Command(
        name = "upgrade",
        description = "End a rolling upgrade: use what only the newer version of Akkord knows.",
        footer = {
            "",
            "First start every node with the newer version, one after the other. Until this",
            "command a node can go back to its former version; afterwards it cannot.",
            "",
            "Example:",
            "  akkord cluster upgrade --dry-run"
        })
final class ClusterUpgradeCommand extends NodeCommand {

    @Option(names = "--level", paramLabel = "N", description = "The feature level to go to (default: the newest).")
    private int level;

    @Option(names = "--dry-run", description = "Show what each node knows and what would change; change nothing.")
    private boolean dryRun;

    @Override
    public Integer call() throws InterruptedException {
        requireAtLeast("--level", level, 1);
        PrintWriter out = out();
        try (AkkordClient client = connection.open()) {
            DescribeFeaturesResponse before = describe(client);
            int wanted = level == 0 ? before.getNewestLevel() : level;
            if (dryRun) printNodes(before, out);
            client.call(
                    FeaturesMethods.UPGRADE,
                    UpgradeFeaturesRequest.newBuilder()
                            .setLevel(wanted)
                            .setValidateOnly(dryRun)
                            .build());
            if (wanted == before.getLevel()) out.println("The cluster is at feature level " + wanted + " already.");
            else printChange(before, wanted, out);
        }
        return 0;
    }

    private static DescribeFeaturesResponse describe(AkkordClient client) throws InterruptedException {
        return client.call(FeaturesMethods.DESCRIBE, DescribeFeaturesRequest.getDefaultInstance());
    }

    private static void printNodes(DescribeFeaturesResponse features, PrintWriter out) {
        Table table = new Table("NODE", "STATUS", "USES LEVEL", "KNOWS LEVEL");
        for (NodeFeatures node : features.getNodesList())
            table.row(node.getId(), node.getStatus(), features.getLevel(), node.getNewestLevel());
        table.print(out);
        out.println();
    }

    private void printChange(DescribeFeaturesResponse before, int wanted, PrintWriter out) {
        out.println("The cluster " + (dryRun ? "can go" : "went") + " from feature level " + before.getLevel() + " to "
                + wanted + ", which brings:");
        for (FeatureDescription feature : before.getFeaturesList())
            if (feature.getLevel() > before.getLevel() && feature.getLevel() <= wanted)
                out.println("  " + feature.getDescription());
    }
}
