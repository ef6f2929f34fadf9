package akkord.actors.controller;

import static akkord.actors.controller.Outcomes.refuse;

import akkord.protocol.config.TopicSettings;
import akkord.protocol.controller.ControllerCommand.AlterMirroredTopics;
import akkord.protocol.controller.ControllerCommand.CreateMirroredTopics;
import akkord.protocol.controller.ControllerCommand.CreateTopics;
import akkord.protocol.controller.ControllerCommand.DeleteMirror;
import akkord.protocol.controller.ControllerCommand.PutMirror;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.controller.MirrorStep;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.InternalTopics;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.MirroredTopic.Phase;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Stores mirrors, and the part that topics have in them. */
final class MirrorHandlers {

    private final ControllerRules rules;
    private final ReplicaRules replicaRules;

    MirrorHandlers(ControllerRules rules, ReplicaRules replicaRules) {
        this.rules = rules;
        this.replicaRules = replicaRules;
    }

    Decision<TopicResults> put(ControllerState state, PutMirror command) {
        MirrorImage mirror = command.mirror();
        return one(state, mirror.name(), () -> {
            if (mirror.revision() == 0 && state.mirrors().containsKey(mirror.name()))
                throw refuse(ErrorCode.TOPIC_ALREADY_EXISTS, "mirror " + mirror.name() + " already exists");
            if (mirror.revision() > 0 && existing(state, mirror.name()).revision() != mirror.revision())
                throw refuse(ErrorCode.NOT_CONTROLLER, "mirror " + mirror.name() + " was changed meanwhile; try again");
            return new ControllerEvent.MirrorStored(mirror.nextRevision());
        });
    }

    Decision<TopicResults> delete(ControllerState state, DeleteMirror command) {
        String name = command.name();
        return one(state, name, () -> {
            existing(state, name);
            for (TopicImage topic : state.topics().values())
                if (topic.isReadOnly() && topic.isOfMirror(name))
                    throw refuse(
                            ErrorCode.POLICY_VIOLATION,
                            "mirror " + name + " still copies topic " + topic.name()
                                    + ": promote its topics to keep them, or delete them with --delete-topics");
            return new ControllerEvent.MirrorDeleted(name);
        });
    }

    Decision<TopicResults> createTopics(ControllerState state, CreateMirroredTopics command) {
        MirrorImage mirror = state.mirrors().get(command.mirror());
        if (mirror == null || mirror.state() != MirrorImage.State.RUNNING) {
            Refusal why = new Refusal(ErrorCode.POLICY_VIOLATION, "mirror " + command.mirror() + " is not running");
            return Decision.nothing(Outcomes.allRefused(command.topics(), topic -> topic.name(), why));
        }
        Decision<TopicResults> plain = new CreateTopicsHandler(rules)
                .decide(state, new CreateTopics(command.topics(), false, command.replyTo()));
        if (!(plain.event() instanceof ControllerEvent.TopicsCreated created)) return plain;
        List<TopicImage> mirrored = created.topics().stream()
                .map(topic -> topic.withMirror(MirroredTopic.begin(
                        mirror.name(),
                        command.sourceIds().getOrDefault(topic.name(), TopicId.ZERO),
                        command.nowMillis())))
                .toList();
        return new Decision<>(new ControllerEvent.TopicsCreated(mirrored), plain.reply());
    }

    Decision<TopicResults> alterTopics(ControllerState state, AlterMirroredTopics command) {
        return one(state, command.mirror(), () -> {
            existing(state, command.mirror());
            Steps steps = new Steps(state, command.mirror());
            command.steps().forEach(steps::take);
            return steps.event();
        });
    }

    /**
     * Refuses new queues and MQTT's state while the cluster stands by for a site. Clients that fail over early would otherwise create
     * empty ones in the way of the site's. The promotion itself creates them as plain topics.
     */
    static void checkNotOfSite(ControllerState state, TopicImage topic) {
        if (topic.internal()
                || !(InternalTopics.includes(topic) || topic.config().containsKey(TopicSettings.QUEUE_KEY))) return;
        for (MirrorImage mirror : state.mirrors().values())
            if (mirror.coversSite())
                throw refuse(
                        ErrorCode.POLICY_VIOLATION,
                        "this cluster stands by for another site, and gets its queues and MQTT's state from `akkord mirror promote "
                                + mirror.name() + "`");
    }

    private static MirrorImage existing(ControllerState state, String name) {
        MirrorImage mirror = state.mirrors().get(name);
        if (mirror == null) throw refuse(ErrorCode.RESOURCE_NOT_FOUND, "there is no mirror " + name);
        return mirror;
    }

    private static Decision<TopicResults> one(
            ControllerState state, String name, Supplier<@Nullable ControllerEvent> decide) {
        Outcomes outcomes = new Outcomes(state);
        List<@Nullable ControllerEvent> events = new ArrayList<>(1);
        outcomes.attemptPlain(name, () -> events.add(decide.get()));
        ControllerEvent event = events.isEmpty() ? null : events.get(0);
        return new Decision<>(event, outcomes.results(event));
    }

    /** The changes of one command. */
    private final class Steps {
        private final String mirror;
        private final ChangedPartitions partitions;
        private final Leadership leadership;
        private final Map<String, MirroredTopic> changed = new HashMap<>();

        Steps(ControllerState state, String mirror) {
            this.mirror = mirror;
            this.partitions = new ChangedPartitions(state);
            this.leadership = Leadership.now(state, rules, replicaRules);
        }

        void take(MirrorStep step) {
            TopicImage topic = partitions.topic(step.topic()).orElse(null);
            if (topic == null) return;
            MirroredTopic before = changed.containsKey(topic.name()) ? changed.get(topic.name()) : topic.mirror();
            MirroredTopic after = before;
            if (step instanceof MirrorStep.Adopt adopt) after = adopt(topic, adopt);
            else if (before != null && before.mirror().equals(mirror)) after = next(topic, before, step);
            if (after != null && !after.equals(before)) changed.put(topic.name(), after);
        }

        private MirroredTopic adopt(TopicImage topic, MirrorStep.Adopt adopt) {
            if (topic.isReadOnly() || topic.internal() || topic.config().containsKey(TopicSettings.QUEUE_KEY))
                throw refuse(
                        ErrorCode.POLICY_VIOLATION,
                        "topic " + topic.name() + " belongs to a mirror, a queue or the cluster itself");
            Set<Integer> all = new HashSet<>();
            for (int number = 0; number < topic.partitions().size(); number++) {
                renew(topic, number);
                all.add(number);
            }
            return MirroredTopic.begin(mirror, adopt.sourceId(), adopt.nowMillis())
                    .withUnconfirmed(all);
        }

        private MirroredTopic next(TopicImage topic, MirroredTopic before, MirrorStep step) {
            if (step instanceof MirrorStep.Release)
                return before.phase() == Phase.PROMOTING ? before.withPhase(Phase.PROMOTED) : before;
            if (before.phase() != Phase.MIRRORING) return before;
            if (step instanceof MirrorStep.Seal) return before.withPhase(Phase.PROMOTING);
            Map<Integer, MirroredTopic.Stop> stopped = new HashMap<>(before.stopped());
            Set<Integer> discarding = new HashSet<>(before.discarding());
            Set<Integer> unconfirmed = new HashSet<>(before.unconfirmed());
            Set<Integer> unaudited = new HashSet<>(before.unaudited());
            if (step instanceof MirrorStep.StopPartition stop) {
                if (!isInEpoch(topic, stop.partition(), stop.leaderEpoch())) return before;
                stopped.putIfAbsent(stop.partition(), stop.stop());
                discarding.remove(stop.partition());
                // An unaudited partition that may discard is copied anew, which is the only remedy for a lost marker.
                if (stop.stop().cause() == MirroredTopic.Cause.MARKER_LOST) unaudited.add(stop.partition());
            } else if (step instanceof MirrorStep.RequireAudit audit) {
                if (!isInEpoch(topic, audit.partition(), audit.leaderEpoch())) return before;
                unaudited.add(audit.partition());
            } else if (step instanceof MirrorStep.Realigned done) {
                if (!isInEpoch(topic, done.partition(), done.leaderEpoch())) return before;
                boolean wasDiscarding = discarding.remove(done.partition());
                boolean wasUnaudited = unaudited.remove(done.partition());
                if (unconfirmed.remove(done.partition()) || wasDiscarding || wasUnaudited)
                    renew(topic, done.partition());
            } else {
                // In a new epoch the leader forgets that it has stopped, and its late report is ignored.
                stopped.keySet().forEach(number -> renew(topic, number));
                if (step instanceof MirrorStep.Discard) discarding.addAll(stopped.keySet());
                stopped.clear();
            }
            return before.withPartitions(stopped, discarding)
                    .withUnconfirmed(unconfirmed)
                    .withUnaudited(unaudited);
        }

        private boolean isInEpoch(TopicImage topic, int number, int leaderEpoch) {
            PartitionImage partition = partitions.partition(topic, number);
            return partition != null && partition.leaderEpoch() == leaderEpoch;
        }

        private void renew(TopicImage topic, int number) {
            PartitionImage partition = Objects.requireNonNull(partitions.partition(topic, number));
            partitions.put(
                    topic,
                    number,
                    leadership.change(topic, partition).inNewEpoch().result());
        }

        @Nullable
        ControllerEvent event() {
            return changed.isEmpty() ? null : new ControllerEvent.MirroredTopicsChanged(changed, partitions.changes());
        }
    }
}
