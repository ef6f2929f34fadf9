package akkord.protocol.services.mirror;

import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.mirror.source.SourceCalls;
import akkord.protocol.services.mirror.source.SourceException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Repeats one kind of a mirror's synchronization on a thread of its own, and keeps the notes of its last run. It runs on the controller's
 * node. Every change that it makes is safe to make twice, so two instances may overlap when the controller moves.
 */
final class PeriodicSync implements Runnable {

    private static final int NOTES_MAX = 100;

    /** Returns its notes. */
    @FunctionalInterface
    interface Task {
        List<String> run(MirrorImage mirror, SourceCalls source) throws IOException;
    }

    private final MirrorContext context;
    private final MirrorImage started;
    private final String subject;
    private final long intervalMillis;
    private final Task task;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile List<String> notes = List.of();

    private PeriodicSync(MirrorContext context, MirrorImage mirror, String subject, long intervalMillis, Task task) {
        this.context = context;
        this.started = mirror;
        this.subject = subject;
        this.intervalMillis = intervalMillis;
        this.task = task;
    }

    /** The synchronizations that the mirror needs. */
    static List<PeriodicSync> of(MirrorContext context, TargetCluster target, MirrorImage started) {
        MirrorSettings settings = context.settings();
        OffsetSync offsets = new OffsetSync(context);
        List<PeriodicSync> all = new ArrayList<>();
        all.add(new PeriodicSync(context, started, "topics", settings.topicsIntervalMillis(), (mirror, source) -> {
            target.update(mirror.name(), context::encrypted);
            TopicSync topics = new TopicSync(context, target, mirror, source);
            topics.apply();
            List<String> notes = topics.notes();
            if (mirror.copiesAcls())
                notes.addAll(AclSync.run(context, target, mirror.name(), source.acls(topics.metadata)));
            return notes;
        }));
        all.add(new PeriodicSync(context, started, "offsets", settings.offsetsIntervalMillis(), (mirror, source) -> {
            long readMillis = System.currentTimeMillis();
            SourceCalls.Groups groups =
                    source.groups(source.metadata(List.of()), NamePattern.of(mirror.groups()), false);
            if (groups.groups().isEmpty()) return groups.problems();
            OffsetSync.Result result = offsets.copy(
                    groups, readMillis, target.measure(mirror.name()).getPartitionsList());
            return Stream.concat(
                            result.notesOnKept().stream(),
                            result.problems().stream().distinct())
                    .toList();
        }));
        if (!started.schemaRegistry().isEmpty())
            all.add(new PeriodicSync(
                    context,
                    started,
                    "schemas",
                    settings.schemasIntervalMillis(),
                    (mirror, source) -> SchemaSync.run(context, mirror)));
        return all;
    }

    String subject() {
        return subject;
    }

    List<String> notes() {
        return notes;
    }

    void stop() {
        stopped.countDown();
    }

    @Override
    public void run() {
        try (SourceCalls source = context.connect(started)) {
            do notes = once(source).stream().limit(NOTES_MAX).toList();
            while (!stopped.await(intervalMillis, TimeUnit.MILLISECONDS));
        } catch (SourceException unusable) {
            notes = List.of(String.valueOf(unusable.getMessage()));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private List<String> once(SourceCalls source) {
        try {
            return task.run(context.mirror(started.name()), source);
        } catch (IOException failed) {
            return List.of("the " + subject + " do not follow now: " + failed.getMessage());
        } catch (RuntimeException failed) {
            return List.of("the " + subject + " do not follow now: "
                    + GrpcStatuses.of(failed).getDescription());
        }
    }
}
