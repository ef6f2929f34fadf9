package akkord.sharding.cli.backup;

import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.LostRecords;
import akkord.protocol.grpc.v1.StoredCut;
import akkord.protocol.grpc.v1.StoredTopic;
import akkord.sharding.backup.BackupFolder;
import akkord.sharding.backup.Restore;
import akkord.sharding.backup.RestoreFromStore;
import akkord.sharding.backup.SchemaRestore;
import akkord.sharding.backup.SecurityBackup;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord restore}. */
@Command(
        name = "restore",
        description =
                "Bring the topics, schemas, settings and groups of a backup, or tiered topics from the object store, into a running cluster.",
        footer = {
            "",
            "The backup is checked first. Its topics must not be there; start their clients",
            "afterwards. Records keep their times, so retention may delete old ones at once.",
            "The exit code is 1 if the store has lost records; all others are restored.",
            "",
            "Examples:",
            "  akkord restore /backups/monday",
            "  akkord restore /backups/monday --topic orders --config retention.ms=-1",
            "  akkord restore --from-store --dry-run"
        })
public final class RestoreCommand extends NodeCommand {

    enum SchemaChoice {
        ALL,
        TOPICS,
        NONE
    }

    @Parameters(paramLabel = "FOLDER", arity = "0..1", description = "What `akkord backup` wrote.")
    private @Nullable Path folder;

    @Option(
            names = "--from-store",
            description = "Restore another cluster's tiered topics from the nodes' object store.")
    private boolean fromStore;

    @Option(
            names = "--cluster-id",
            paramLabel = "ID",
            description = "With --from-store: that cluster, if the store has several.")
    private String clusterId = "";

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            split = ",",
            description = "Only these topics and the groups that read them (default: all, and the cluster's settings).")
    private Set<String> topics = new TreeSet<>();

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "Replicas of each partition (default: as many as it had).")
    private int replicationFactor;

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description = "A setting that the topics get in place of their own.")
    private Map<String, String> config = new TreeMap<>();

    @Option(
            names = "--schemas",
            paramLabel = "all|topics|none",
            description =
                    "Which subjects to restore; topics: those whose names begin with a restored topic's and a dash (default: all, or topics with --topic).")
    private @Nullable SchemaChoice schemas;

    @Option(
            names = "--security",
            description = "Also add the backup's users, ACLs and quotas. Users and quotas that exist are kept.")
    private boolean security;

    @Option(
            names = "--no-verify",
            description = "With --from-store: let the store copy the segments without downloading and verifying them.")
    private boolean skipsVerification;

    @Option(names = "--dry-run", description = "Check the backup and the cluster; change nothing.")
    private boolean dryRun;

    @Override
    public Integer call() throws IOException, InterruptedException {
        requireAtLeast("--replication-factor", replicationFactor, 1);
        if (fromStore == (folder != null)) throw misuse("Give either a backup's FOLDER or --from-store.");
        if (security && (fromStore || !topics.isEmpty()))
            throw misuse("--security needs a whole backup, without --topic or --from-store.");
        if (folder == null) return restoreFromStore();
        if (!clusterId.isEmpty()) throw misuse("--cluster-id needs --from-store.");
        if (skipsVerification) throw misuse("--no-verify needs --from-store.");
        BackupFolder files = new BackupFolder(folder);
        BackupContents contents = asAsked(files.verified(topics));
        try (AkkordClient node = connection.open();
                BackupOutput output = new BackupOutput(err())) {
            Restore restore = new Restore(node, files, contents);
            SchemaRestore registry = new SchemaRestore(node, files, contents, subject -> isRestored(subject, contents));
            SecurityBackup users = security && contents.hasSecurity() ? new SecurityBackup(node, files) : null;
            restore.check();
            restore.deletions().forEach(output::remark);
            if (users != null) users.check();
            if (schemas() != SchemaChoice.NONE) registry.check();
            if (!dryRun && schemas() != SchemaChoice.NONE) registry.run(System.currentTimeMillis());
            if (!dryRun) restore.run(output);
            if (!dryRun && users != null) users.restore();
            if (contents.hasSecurity())
                output.remark("the backup has " + BackupOutput.summary(contents.getSecurity())
                        + (security ? "" : ", which only --security restores"));
        }
        out().println((dryRun ? "Would restore " : "Restored ")
                + BackupOutput.summary(
                        schemas() == SchemaChoice.ALL
                                ? contents
                                : contents.toBuilder().clearSchemas().build())
                + ".");
        return 0;
    }

    private SchemaChoice schemas() {
        if (schemas != null) return schemas;
        return topics.isEmpty() ? SchemaChoice.ALL : SchemaChoice.TOPICS;
    }

    private boolean isRestored(String subject, BackupContents contents) {
        return schemas() == SchemaChoice.ALL
                || contents.getTopicsList().stream().anyMatch(topic -> subject.startsWith(topic.getName() + "-"));
    }

    private int restoreFromStore() throws IOException, InterruptedException {
        PrintWriter out = out();
        try (AkkordClient node = connection.open()) {
            RestoreFromStore restore = new RestoreFromStore(node);
            List<StoredTopic> stored = restore.check(
                    restore.find(clusterId, topics).stream().map(this::asAsked).toList());
            StoredCut cut = restore.cut(stored);
            List<String> deletions = restore.checkRetention(stored, cut);
            List<String> losses = new ArrayList<>();
            for (String unreadable : restore.unreadableFolders())
                losses.add("the topic in the store's folder " + unreadable + ", which has no readable manifest");
            if (dryRun) printStored(stored, out);
            else {
                if (schemas() != SchemaChoice.NONE) SchemaRestore.skipIds(node, System.currentTimeMillis());
                List<RestoreFromStore.Result> results;
                try (BackupOutput output = new BackupOutput(err())) {
                    results = restore.run(stored, cut, !skipsVerification, output);
                }
                printRestored(results, out);
                results.forEach(result -> addLosses(result, losses));
            }
            losses.forEach(loss -> out.println("Left out: " + loss + "."));
            deletions.forEach(deletion -> out.println("Note: " + deletion + "."));
            String summary = (dryRun ? "Would restore " : "Restored ") + Quantities.count(stored.size(), "topic")
                    + " of cluster " + stored.get(0).getClusterId();
            if (!losses.isEmpty())
                throw new CommandFailedException(
                        summary + ", without what is named above. A transaction that had records there is incomplete.");
            out.println(summary + completeness(cut));
        }
        return 0;
    }

    private String completeness(StoredCut cut) {
        if (cut.getUntilMs() <= 0)
            return "; a partition has uploaded nothing, so it is not known up to when they are complete.";
        Instant until = Instant.ofEpochMilli(cut.getUntilMs());
        return dryRun || skipsVerification
                ? ", which were uploaded up to " + until + ". The segments were not verified."
                : ", with every record before " + until + ".";
    }

    private static void addLosses(RestoreFromStore.Result result, List<String> losses) {
        String partition = result.topic() + "-" + result.partition();
        for (LostRecords lost : result.restored().getLostList())
            losses.add("the offsets " + lost.getStartOffset() + " to " + (lost.getEndOffset() - 1) + " of " + partition
                    + ": " + lost.getCause());
        if (result.restored().getLacksManifest())
            losses.add("any records of " + partition + " from offset "
                    + result.restored().getEndOffset() + " on: it has no readable manifest");
    }

    private static void printStored(List<StoredTopic> stored, PrintWriter out) {
        Table table = new Table("TOPIC", "PARTITIONS", "COMPLETE-UNTIL");
        for (StoredTopic topic : stored)
            table.row(
                    topic.getName(),
                    topic.getPartitions(),
                    topic.getCompleteUntilMs() > 0 ? Instant.ofEpochMilli(topic.getCompleteUntilMs()) : "?");
        table.print(out);
    }

    private static void printRestored(List<RestoreFromStore.Result> results, PrintWriter out) {
        Table table = new Table("TOPIC", "PARTITION", "START", "END", "SIZE", "ABORTED");
        for (RestoreFromStore.Result result : results) {
            var restored = result.restored();
            table.row(
                    result.topic(),
                    result.partition(),
                    restored.getStartOffset(),
                    restored.getEndOffset(),
                    Quantities.size(restored.getBytes()),
                    restored.getAbortedTransactions());
        }
        table.print(out);
    }

    private StoredTopic asAsked(StoredTopic stored) {
        StoredTopic.Builder topic = stored.toBuilder().putAllConfig(config);
        return (replicationFactor > 0 ? topic.setReplicationFactor(replicationFactor) : topic).build();
    }

    private BackupContents asAsked(BackupContents stored) {
        BackupContents.Builder contents = stored.toBuilder();
        for (BackupTopic.Builder topic : contents.getTopicsBuilderList()) {
            if (replicationFactor > 0) topic.setReplicationFactor(replicationFactor);
            topic.putAllConfig(config);
        }
        return contents.build();
    }
}
