package akkord.protocol.services.access;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.AddPartitionsRequest;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.DeleteRecordsRequest;
import akkord.protocol.grpc.v1.DeleteTopicRequest;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.PartitionBatches;
import akkord.protocol.grpc.v1.ProduceBatchesRequest;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.metadata.InternalTopics;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.queue.UserIds;
import akkord.protocol.services.common.RecordProtos;
import com.google.protobuf.Message;
import java.util.Map;
import java.util.Optional;

/** The checks of requests that change a topic, which apply with or without ACLs: {@link InternalTopics} and {@link UserIds}. */
public final class TopicChanges {

    private TopicChanges() {}

    /** @throws RefusedException if the client may not send the request */
    static void check(Message request, Login login, GuardContext context) {
        if (login.caller().node()) return;
        // Without an authorizer a node need not log in. The node that forwards a request has checked it.
        if (isForwarded(request) && !context.authorizer().isEnabled()) return;
        String topic = changedTopic(request);
        if (!InternalTopics.mayInclude(topic) && (topic.isEmpty() || !UserIds.isKnown(login.caller()))) return;
        MetadataImage image = context.metadata().image();
        if (request instanceof AlterTopicConfigRequest change && isInEffect(change, image)) return;
        InternalTopics.checkChange(image, topic, login.clientId());
        if (UserIds.areChecked(image, topic, login.caller()))
            checkUserIds(request, login.caller().name());
    }

    /** Throws {@link RefusedException} if the client may not write the record, which the node is about to write for it. */
    public static void checkWrite(String topic, LogRecord record, Login login, GuardContext context) {
        check(
                ProduceRequest.newBuilder()
                        .setTopic(topic)
                        .addRecords(RecordProtos.proto(record))
                        .build(),
                login,
                context);
    }

    private static boolean isForwarded(Message request) {
        return (request instanceof ProduceRequest produce && produce.getOnlyHere())
                || (request instanceof DeleteRecordsRequest deletion && deletion.getOnlyHere());
    }

    /** Empty if the request changes no topic. */
    private static String changedTopic(Message request) {
        if (request instanceof ProduceRequest produce) return produce.getTopic();
        if (request instanceof ProduceBatchesRequest produce) return produce.getTopic();
        if (request instanceof DeleteTopicRequest deletion) return deletion.getName();
        if (request instanceof DeleteRecordsRequest deletion) return deletion.getName();
        if (request instanceof AddPartitionsRequest addition) return addition.getName();
        if (request instanceof AlterTopicConfigRequest change) return change.getName();
        return "";
    }

    /** A restore may repeat the change that makes a topic internal. */
    private static boolean isInEffect(AlterTopicConfigRequest change, MetadataImage image) {
        Map<String, String> config =
                image.topic(change.getName()).map(topic -> topic.config()).orElse(Map.of());
        return config.entrySet().containsAll(change.getSetMap().entrySet())
                && change.getRemoveList().stream().noneMatch(config::containsKey);
    }

    private static void checkUserIds(Message request, String user) {
        if (request instanceof ProduceRequest produce)
            for (NewRecord record : produce.getRecordsList())
                for (Header header : record.getHeadersList())
                    refuseIf(UserIds.problem(user, header.getNameBytes(), header.getValue()));
        if (request instanceof ProduceBatchesRequest produce)
            for (PartitionBatches sent : produce.getPartitionsList())
                refuseIf(UserIds.problem(user, sent.getBatches().asReadOnlyByteBuffer()));
    }

    private static void refuseIf(Optional<String> problem) {
        if (problem.isPresent()) throw new RefusedException(ErrorCode.INVALID_RECORD, problem.get());
    }
}
