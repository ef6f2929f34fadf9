package akkord.sharding.cli.backup;

import akkord.protocol.grpc.v1.BackupContents;
import akkord.sharding.backup.Backup;
import akkord.sharding.backup.BackupFolder;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.client.AkkordClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord backup}. */
@Command(
        name = "backup",
        description = "Copy topics, schemas, settings, groups and users into a folder while the cluster runs.",
        footer = {
            "",
            "Each transaction is in the copy whole or not at all, and no group is ahead of",
            "its records. Every node must be reachable from here.",
            "",
            "Examples:",
            "  akkord backup /backups/monday",
            "  akkord backup /backups/tuesday --since /backups/monday",
            "  akkord backup /backups/monday --verify"
        })
public final class BackupCommand extends NodeCommand {

    @Parameters(paramLabel = "FOLDER", description = "A new or an empty folder.")
    private Path folder = Path.of("");

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            split = ",",
            description = "Only these topics and the groups that read them (default: all, and the cluster's settings).")
    private Set<String> topics = new TreeSet<>();

    @Option(
            names = "--since",
            paramLabel = "EARLIER",
            description = "Read only the records that this earlier backup lacks, and share its files by hard links.")
    private @Nullable Path since;

    @Option(names = "--verify", description = "Take none: check every byte of the backup in FOLDER. Needs no cluster.")
    private boolean verify;

    @Override
    public Integer call() throws IOException, InterruptedException {
        BackupFolder files = new BackupFolder(folder);
        if (verify) out().println("The backup is whole: " + BackupOutput.summary(files.verified(topics)) + ".");
        else out().println("Backed up " + BackupOutput.summary(take(files)) + ".");
        return 0;
    }

    private BackupContents take(BackupFolder files) throws IOException, InterruptedException {
        try (AkkordClient node = connection.open();
                BackupOutput output = new BackupOutput(err())) {
            return new Backup(files, since == null ? null : new BackupFolder(since), output)
                    .take(node, connection::open, topics);
        }
    }
}
