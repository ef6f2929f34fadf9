package akkord.sharding.backup;

import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.RestoreResponse;
import akkord.protocol.grpc.v1.RestoreSettingsRequest;
import akkord.sharding.backup.cluster.BackupException;
import akkord.sharding.backup.cluster.Retries;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import com.google.common.hash.Hashing;
import io.grpc.Status;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The steps that a restore has done. The target cluster stores them, so that the same command continues after any interruption. */
public final class RestoreProgress {
    /** Begins the steps of the topics that get their records from the object store or a mirror, before a snapshot is restored. */
    public static final String COPIED = "copied";

    private static final int DIGEST_CHARS = 12;

    private final AkkordClient node;
    private final String prefix;
    private final Set<String> steps = new HashSet<>();

    /** @param source names the restored data, in the same way at each attempt */
    public RestoreProgress(AkkordClient node, String source) throws InterruptedException {
        this.node = node;
        this.prefix = digest(source) + ":";
        RestoreResponse stored =
                node.call(BackupsMethods.RESTORE_SETTINGS, RestoreSettingsRequest.getDefaultInstance());
        for (String step : stored.getStepsList())
            if (step.startsWith(prefix)) steps.add(step.substring(prefix.length()));
    }

    /** Names a step that holds only for these very topics, and not for later ones with their names. */
    static String stepOn(String step, Collection<String> topicIds) {
        return step + "-" + digest(String.join(",", new TreeSet<>(topicIds)));
    }

    private static String digest(String text) {
        return Hashing.sha256()
                .hashString(text, StandardCharsets.UTF_8)
                .toString()
                .substring(0, DIGEST_CHARS);
    }

    public boolean hasBegun() {
        return !steps.isEmpty();
    }

    public boolean has(String step) {
        return steps.contains(step);
    }

    boolean hasAny(Predicate<String> which) {
        return steps.stream().anyMatch(which);
    }

    public void add(String step) throws IOException, InterruptedException {
        if (steps.add(step)) store(RestoreSettingsRequest.newBuilder().addAddSteps(prefix + step));
    }

    public void remove(Predicate<String> which) throws IOException, InterruptedException {
        List<String> removed = steps.stream().filter(which).map(prefix::concat).toList();
        if (steps.removeIf(which)) store(RestoreSettingsRequest.newBuilder().addAllRemoveSteps(removed));
    }

    /** Forgets the restore. The same command is then refused, because its topics exist. */
    public void finish() throws IOException, InterruptedException {
        remove(step -> true);
    }

    private void store(RestoreSettingsRequest.Builder change) throws IOException, InterruptedException {
        try {
            Retries.of(() -> node.call(BackupsMethods.RESTORE_SETTINGS, change.build()));
        } catch (ServerRefusedException refused) {
            // The restored ACLs come last, and may take the caller's rights away.
            if (refused.code() != Status.Code.PERMISSION_DENIED) throw refused;
        }
    }

    /** Adds to a failure how the operator goes on. */
    static BackupException unfinished(Exception cause) {
        return new BackupException(
                String.valueOf(cause.getMessage()).replaceFirst("\\.?$", ".")
                        + " The restore is not finished: run the same command again to continue it.",
                cause);
    }
}
