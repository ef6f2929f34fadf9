package akkord.protocol.services.mirror;

import akkord.protocol.controller.MirrorStep;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.MirrorPartition;
import akkord.protocol.grpc.v1.MirrorPartition.State;
import akkord.protocol.grpc.v1.PromoteMirrorRequest;
import akkord.protocol.grpc.v1.PromoteMirrorResponse;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.MirroredTopic.Phase;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.mirror.source.SourceCalls;
import akkord.protocol.services.mirror.source.SourceClient;
import akkord.protocol.services.mirror.source.SourceException;
import akkord.protocol.services.mirror.source.SourceMetadata;
import akkord.protocol.services.mirror.source.SourceResult;
import akkord.protocol.services.mirror.source.SourceTopic;
import akkord.protocol.time.SteadyTime;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * One attempt to promote topics. A planned one first checks that the source stands still and that everything is here. Then the topics
 * are sealed: their leaders stop copying and abort open transactions. Only when all have done so do the topics take writes. The phase
 * is in the metadata, so the next attempt, at any node, continues one that was interrupted.
 */
final class Promotion {

    private static final long POLL_MILLIS = 20;
    private static final long SEAL_WAIT_MILLIS = 3_000;
    private static final Duration SERVING_WAIT = Duration.ofSeconds(5);

    /** The attempt ends early, and is to be repeated. */
    private static final class NotYet extends Exception {
        private static final long serialVersionUID = 1L;

        NotYet(String waitingFor) {
            super(waitingFor, null, false, false);
        }
    }

    private final MirrorContext context;
    private final TargetCluster target;
    private final String name;
    private final PromoteMirrorRequest request;
    private final PromoteMirrorResponse.Builder response = PromoteMirrorResponse.newBuilder();

    Promotion(MirrorContext context, TargetCluster target, PromoteMirrorRequest request) {
        this.context = context;
        this.target = target;
        this.name = request.getName();
        this.request = request;
    }

    PromoteMirrorResponse attempt() {
        MirrorImage mirror = context.mirror(name);
        Set<String> own = context.topicsOf(name).stream().map(TopicImage::name).collect(Collectors.toSet());
        for (String topic : request.getTopicsList())
            if (!own.contains(topic))
                throw new RefusedException(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "mirror " + name + " has no topic " + topic);
        try {
            if (request.getForce()) forced();
            else if (chosen(Phase.MIRRORING).isEmpty()) finish();
            else planned(mirror);
        } catch (NotYet waiting) {
            response.setWaitingFor(String.valueOf(waiting.getMessage()));
        } catch (IOException unreachable) {
            response.setWaitingFor("the source (--force does without it): " + unreachable.getMessage());
        }
        return response.build();
    }

    private boolean isForAll() {
        return request.getTopicsCount() == 0;
    }

    private List<TopicImage> chosen(Phase phase) {
        Set<String> named = Set.copyOf(request.getTopicsList());
        return context.topicsOf(name, phase).stream()
                .filter(topic -> isForAll() || named.contains(topic.name()))
                .toList();
    }

    private List<MirrorPartition> measure(List<TopicImage> topics) {
        Set<String> names = topics.stream().map(TopicImage::name).collect(Collectors.toSet());
        return target.measure(name).getPartitionsList().stream()
                .filter(partition -> names.contains(partition.getTopic()))
                .toList();
    }

    private void forced() throws NotYet {
        List<MirrorPartition> partitions = measure(chosen(Phase.MIRRORING));
        response.setMissingRecords(
                partitions.stream().mapToLong(MirrorPartition::getLagRecords).sum());
        noteUnaudited(chosen(Phase.MIRRORING));
        if (isForAll()) endMirror();
        finish();
    }

    private void planned(MirrorImage mirror) throws IOException, NotYet {
        if (mirror.state() != MirrorImage.State.RUNNING)
            throw new RefusedException(
                    ErrorCode.POLICY_VIOLATION,
                    "mirror " + name + " is not running: resume it, or promote with --force");
        try (SourceCalls source = context.connect(mirror)) {
            TopicSync sync = new TopicSync(context, target, mirror, source);
            sync.apply();
            if (isForAll()) response.addAllNotes(sync.notes());
            List<TopicImage> all = chosen(Phase.MIRRORING);
            Set<String> deleted = deletedAtSource(all, source, sync.metadata);
            List<TopicImage> topics = all.stream()
                    .filter(topic -> !deleted.contains(topic.name()))
                    .toList();
            checkPartitionCounts(topics, sync.metadata);
            Map<TopicPartition, Long> ends = offsets(source, sync.metadata, topics, SourceClient.Bound.HIGH_WATERMARK);
            long quietUntilMillis = SteadyTime.millis() + context.settings().quietMillis();
            if (mirror.copiesAcls())
                response.addAllNotes(AclSync.run(context, target, name, source.acls(sync.metadata)));
            if (!mirror.schemaRegistry().isEmpty()) response.addAllNotes(SchemaSync.run(context, mirror));
            TargetCluster.sleep(quietUntilMillis - SteadyTime.millis());
            List<MirrorPartition> partitions = measure(topics);
            checkCopied(partitions, ends);
            checkAudited(deleted);
            boolean hasAll =
                    noteLackedRecords(partitions, offsets(source, sync.metadata, topics, SourceClient.Bound.START))
                            && (!isForAll() || sync.coversAll());
            checkEqual(
                    ends,
                    offsets(source, sync.metadata, topics, SourceClient.Bound.LAST_STABLE),
                    "open transactions at the source to end");
            copyOffsets(mirror, source, sync.metadata, partitions);
            checkEqual(
                    ends,
                    offsets(source, sync.metadata, topics, SourceClient.Bound.HIGH_WATERMARK),
                    "the source's producers to stop");
            if (MirrorContext.partitionsOf(chosen(Phase.MIRRORING)).size()
                            != MirrorContext.partitionsOf(all).size()
                    || !deletedAtSource(all, source, sync.metadata).equals(deleted))
                throw new NotYet("new topics or partitions");
            for (String topic : new TreeSet<>(deleted))
                response.addNotes("topic " + topic
                        + " is deleted at the source, and is promoted with the records that it has here");
            noteUnaudited(chosen(Phase.MIRRORING));
            target.take(name, all, topic -> new MirrorStep.Seal(topic.id()));
            response.setIsChecked(true);
            try {
                finish();
            } finally {
                noteLateWrites(source, sync.metadata, topics, ends);
                if (!hasAll) response.setIsComplete(false);
            }
        }
    }

    /** A list of all topics also lacks those that the user may not describe, so the missing ones are asked for by name. */
    private static Set<String> deletedAtSource(List<TopicImage> topics, SourceCalls source, SourceMetadata listed)
            throws SourceException {
        List<String> missing = topics.stream()
                .map(TopicImage::name)
                .filter(topic -> !listed.topics().containsKey(topic))
                .toList();
        return missing.isEmpty() ? Set.of() : source.metadata(missing).unknownTopics();
    }

    private static boolean isUnaudited(TopicImage topic) {
        return !Objects.requireNonNull(topic.mirror()).unaudited().isEmpty();
    }

    private void checkAudited(Set<String> deleted) throws NotYet {
        for (TopicImage topic : chosen(Phase.MIRRORING))
            if (isUnaudited(topic) && !deleted.contains(topic.name()))
                throw new NotYet(
                        "the keys of the compacted topic " + topic.name() + " to be compared with the source's");
    }

    private void noteUnaudited(List<TopicImage> topics) {
        for (TopicImage topic : topics)
            if (isUnaudited(topic))
                response.addNotes("topic " + topic.name()
                        + " has lagged behind the source's compaction, and may have keys that the source had deleted");
    }

    private static void checkPartitionCounts(List<TopicImage> topics, SourceMetadata metadata) throws NotYet {
        for (TopicImage topic : topics) {
            SourceTopic source = metadata.topics().get(topic.name());
            if (source != null
                    && source.partitions().size() > topic.partitions().size())
                throw new NotYet("the new partitions of topic " + topic.name());
        }
    }

    private static Map<TopicPartition, Long> offsets(
            SourceCalls source, SourceMetadata metadata, List<TopicImage> topics, SourceClient.Bound bound)
            throws SourceException {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (Map.Entry<TopicPartition, SourceResult<Long>> one : source.offsets(
                        metadata, MirrorContext.partitionsOf(topics), bound)
                .entrySet()) {
            Long offset = one.getValue().value();
            if (offset == null)
                throw new SourceException(one.getKey() + ": " + one.getValue().problem());
            offsets.put(one.getKey(), offset);
        }
        return offsets;
    }

    private void checkCopied(List<MirrorPartition> partitions, Map<TopicPartition, Long> ends) throws NotYet {
        long missing = 0;
        for (MirrorPartition partition : partitions)
            if (partition.getState() == State.STATE_STOPPED && isStopStored(partition))
                throw new RefusedException(
                        ErrorCode.POLICY_VIOLATION,
                        TargetCluster.key(partition) + " has stopped: " + partition.getProblem());
        for (MirrorPartition partition : partitions) {
            Long end = ends.get(TargetCluster.key(partition));
            if (end == null || partition.getState() != State.STATE_COPYING) throw waitingFor(partition, " to copy");
            if (partition.getEndOffset() > end)
                throw new NotYet("the source's producers to stop, such as those of " + TargetCluster.key(partition));
            missing += end - partition.getEndOffset();
        }
        if (missing > 0) throw new NotYet(missing + " records that are not copied yet");
    }

    /** Returns whether each log here begins no later than the source's. */
    private boolean noteLackedRecords(List<MirrorPartition> partitions, Map<TopicPartition, Long> sourceStarts) {
        boolean hasAll = true;
        for (MirrorPartition partition : partitions) {
            long sourceStart = sourceStarts.getOrDefault(TargetCluster.key(partition), Long.MAX_VALUE);
            if (partition.getStartOffset() <= sourceStart) continue;
            hasAll = false;
            response.addNotes("the offsets from " + sourceStart + " to " + (partition.getStartOffset() - 1) + " of "
                    + TargetCluster.key(partition) + " are only at the source");
        }
        return hasAll;
    }

    /** A leader reports its stop until it has learned of a {@code resume}. */
    private boolean isStopStored(MirrorPartition partition) {
        TopicImage topic = context.metadata().image().topics().get(partition.getTopic());
        MirroredTopic mirrored = topic == null ? null : topic.mirror();
        return mirrored != null && mirrored.stopped().containsKey(partition.getPartition());
    }

    private static NotYet waitingFor(MirrorPartition partition, String what) {
        return new NotYet(TargetCluster.key(partition)
                + what
                + (partition.getProblem().isEmpty() ? "" : ": " + partition.getProblem()));
    }

    private static void checkEqual(Map<TopicPartition, Long> ends, Map<TopicPartition, Long> now, String waitingFor)
            throws NotYet {
        for (Map.Entry<TopicPartition, Long> end : ends.entrySet())
            if (!end.getValue().equals(now.get(end.getKey())))
                throw new NotYet(waitingFor + ", such as those of " + end.getKey());
    }

    private void copyOffsets(
            MirrorImage mirror, SourceCalls source, SourceMetadata metadata, List<MirrorPartition> partitions)
            throws SourceException, NotYet {
        long readMillis = System.currentTimeMillis();
        SourceCalls.Groups groups = source.groups(metadata, NamePattern.of(mirror.groups()), true);
        OffsetSync.Result result = new OffsetSync(context).copy(groups, readMillis, partitions);
        if (!result.problems().isEmpty())
            throw new NotYet("the offsets of groups: " + result.problems().get(0));
        response.setGroups(result.copied().size()).addAllNotes(result.notesOnKept());
        for (String group : result.active())
            response.addNotes("group " + group + " still has members at the source; their later commits do not follow");
    }

    private void finish() throws NotYet {
        target.take(name, chosen(Phase.MIRRORING), topic -> new MirrorStep.Seal(topic.id()));
        if (isForAll()) {
            endMirror();
            // The mirror may have created a topic just before it ended.
            target.take(name, chosen(Phase.MIRRORING), topic -> new MirrorStep.Seal(topic.id()));
        }
        List<TopicImage> sealed = chosen(Phase.PROMOTING);
        awaitSealed(sealed);
        target.take(name, sealed, topic -> new MirrorStep.Release(topic.id()));
        List<TopicImage> promoted = chosen(Phase.PROMOTED);
        List<String> names = promoted.stream().map(TopicImage::name).toList();
        // A leader that is late refuses writes with an error that producers retry.
        TargetCluster.await(context.metadata()
                .awaitServingEverywhere(context.metadata().image().version(), List.of(), SERVING_WAIT)
                .exceptionally(late -> null));
        response.addAllTopics(names)
                .setPartitions(MirrorContext.partitionsOf(promoted).size());
    }

    private void endMirror() {
        target.update(name, mirror -> mirror.withState(MirrorImage.State.PROMOTED));
    }

    private void awaitSealed(List<TopicImage> topics) throws NotYet {
        long deadlineMillis = SteadyTime.millis() + SEAL_WAIT_MILLIS;
        while (true) {
            Optional<MirrorPartition> open = measure(topics).stream()
                    .filter(partition -> partition.getState() != State.STATE_SEALED)
                    .findFirst();
            if (open.isEmpty()) return;
            if (SteadyTime.millis() > deadlineMillis) throw waitingFor(open.get(), " to end its transactions");
            TargetCluster.sleep(POLL_MILLIS);
        }
    }

    /** Nothing keeps a producer from writing to the source after the last check. */
    private void noteLateWrites(
            SourceCalls source, SourceMetadata metadata, List<TopicImage> topics, Map<TopicPartition, Long> ends) {
        try {
            Map<TopicPartition, Long> after = offsets(source, metadata, topics, SourceClient.Bound.HIGH_WATERMARK);
            response.setIsComplete(after.equals(ends));
            after.forEach((partition, end) -> {
                if (!end.equals(ends.get(partition)))
                    response.addNotes("a producer has written to " + partition
                            + " at the source during the promotion; its records from offset " + ends.get(partition)
                            + " on may be missing here");
            });
        } catch (SourceException unreachable) {
            response.addNotes("the source could not be checked for late writes: " + unreachable.getMessage());
        }
    }
}
