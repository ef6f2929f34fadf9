package akkord.sharding.transaction;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akkord.actors.transaction.MarkerRoute;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand.DeletedTopics;
import akkord.protocol.controller.ControllerCommand.FindDeletedTopics;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupReply;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.transaction.MarkersAnswered;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.WriteMarkers;
import akkord.sharding.ask.WellKnown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/** Sends a transaction's markers to the leaders of its partitions, batched per node, and to its groups. */
public final class MarkerSender implements MarkerRoute {

    /** Keeps a message between nodes below the size limit. */
    private static final int PER_MESSAGE_MAX = 2_000;

    private final ActorSystem<?> system;
    private final int nodeId;
    private final MarkerWriter here;
    private final Dependencies dependencies;
    private final Duration answerWithin;

    /**
     * @param addresses the addresses of the cluster's members, by node id
     * @param controller is asked which topics were deleted, because this node's metadata may lack the newest topics
     */
    public record Dependencies(
            MetadataCache metadata,
            IntFunction<Optional<Address>> addresses,
            GroupAccess groups,
            ControllerAccess controller) {}

    /** @param here writes the markers of the partitions that this node leads */
    public MarkerSender(
            ActorSystem<?> system, int nodeId, MarkerWriter here, Dependencies dependencies, Duration answerWithin) {
        this.system = system;
        this.nodeId = nodeId;
        this.here = here;
        this.dependencies = dependencies;
        this.answerWithin = answerWithin;
    }

    @Override
    public void send(
            TransactionMarker marker,
            List<TopicIdPartition> partitions,
            List<String> groups,
            ActorRef<MarkersAnswered> replyTo) {
        MetadataImage image = dependencies.metadata().image();
        Map<Integer, List<TopicIdPartition>> byLeader = new HashMap<>();
        List<TopicIdPartition> unknown = new ArrayList<>();
        for (TopicIdPartition each : partitions) {
            Optional<PartitionImage> known = image.topic(each.topic())
                    .filter(topic -> each.partition() < topic.partitions().size())
                    .map(topic -> topic.partitions().get(each.partition()));
            if (known.isEmpty()) unknown.add(each);
            else
                byLeader.computeIfAbsent(known.get().leader(), node -> new ArrayList<>())
                        .add(each);
        }
        byLeader.forEach((leader, led) -> {
            for (int from = 0; from < led.size(); from += PER_MESSAGE_MAX)
                send(
                        leader,
                        new WriteMarkers(
                                marker,
                                List.copyOf(led.subList(from, Math.min(led.size(), from + PER_MESSAGE_MAX))),
                                answerWithin.toMillis(),
                                replyTo));
        });
        if (!unknown.isEmpty()) askForDeleted(marker, unknown, replyTo);
        for (String group : groups) send(marker, group, replyTo);
    }

    private void send(int leader, WriteMarkers message) {
        if (leader == nodeId) {
            here.write(message);
            return;
        }
        Optional<Address> there = leader == PartitionImage.NO_LEADER
                ? Optional.empty()
                : dependencies.addresses().apply(leader);
        if (there.isPresent()) WellKnown.tell(system, there.get(), MarkerWriter.NAME, message);
        else
            refuse(
                    message.marker(),
                    new Refusal(
                            ErrorCode.LEADER_NOT_AVAILABLE,
                            "partition " + message.partitions().get(0) + " has no leader that can be reached"),
                    message.replyTo());
    }

    private static void refuse(TransactionMarker marker, Refusal why, ActorRef<MarkersAnswered> replyTo) {
        replyTo.tell(new MarkersAnswered(marker.transaction(), List.of(), List.of(), why));
    }

    /** Asks the controller about unknown topics. The partitions of a deleted topic need no marker. */
    private void askForDeleted(
            TransactionMarker marker, List<TopicIdPartition> unknown, ActorRef<MarkersAnswered> replyTo) {
        List<TopicId> topics =
                unknown.stream().map(TopicIdPartition::topic).distinct().toList();
        dependencies
                .controller()
                .<DeletedTopics>ask(to -> new FindDeletedTopics(topics, true, to))
                .whenComplete((answer, failure) -> {
                    List<TopicIdPartition> deleted = failure != null
                            ? List.of()
                            : unknown.stream()
                                    .filter(each -> answer.topics().contains(each.topic()))
                                    .toList();
                    Refusal why = deleted.size() == unknown.size()
                            ? null
                            : new Refusal(ErrorCode.UNKNOWN_TOPIC_ID, "this node does not know all topics of it yet");
                    replyTo.tell(new MarkersAnswered(marker.transaction(), deleted, List.of(), why));
                });
    }

    private void send(TransactionMarker marker, String group, ActorRef<MarkersAnswered> replyTo) {
        dependencies
                .groups()
                .<GroupReply.TransactionEnded>ask(
                        group, answerWithin, to -> new GroupCommand.EndTransaction(marker, to))
                .whenComplete((ended, failure) -> {
                    if (failure == null && ended.why() == null)
                        replyTo.tell(new MarkersAnswered(marker.transaction(), List.of(), List.of(group), null));
                    else
                        refuse(
                                marker,
                                failure == null && ended.why() != null
                                        ? ended.why()
                                        : new Refusal(
                                                ErrorCode.NOT_COORDINATOR,
                                                "the coordinator of group " + group + " has not answered"),
                                replyTo);
                });
    }
}
