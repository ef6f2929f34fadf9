package akkord.sharding.cli.cluster;

import akkord.sharding.cli.Invocation;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code akkord cluster}: names its subcommands. */
@Command(
        name = "cluster",
        description =
                "Describe the cluster and its disks, watch what happens in it, check that a node can stop, balance or drain nodes, move replicas among disks, end an upgrade, remove a node that has gone.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            ClusterDescribeCommand.class,
            ClusterCanStopCommand.class,
            ClusterBalanceCommand.class,
            ClusterDrainCommand.class,
            ClusterFoldersCommand.class,
            ClusterMoveReplicaCommand.class,
            ClusterWatchCommand.class,
            ClusterUpgradeCommand.class,
            ClusterRemoveNodeCommand.class
        })
public final class ClusterCommand implements Runnable {

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public void run() {
        throw Invocation.misuse(
                spec,
                "Say what to do with the cluster: describe, can-stop, balance, drain, folders, move-replica, watch, upgrade or remove-node.");
    }
}
