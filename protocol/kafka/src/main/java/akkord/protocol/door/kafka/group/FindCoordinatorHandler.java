package akkord.protocol.door.kafka.group;

import akkord.protocol.domain.ListenerAddress;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.Answers;
import akkord.protocol.door.kafka.handler.Failures;
import akkord.protocol.metadata.NodeImage;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;

/**
 * Says where the coordinator of a group or of a transactional id runs, by asking it. Only that node accepts requests
 * that change the group or the transaction; the others answer NOT_COORDINATOR.
 */
final class FindCoordinatorHandler implements RequestHandler<FindCoordinatorRequestData> {

    private static final int SEVERAL_FROM = 4;
    private static final byte GROUP = 0;
    private static final byte TRANSACTION = 1;
    private static final byte SHARE = 2;
    private static final int NOWHERE = -1;

    private final Coordinators coordinators;

    FindCoordinatorHandler(Coordinators coordinators) {
        this.coordinators = coordinators;
    }

    @Override
    public void handle(Call call, FindCoordinatorRequestData request) {
        boolean several = call.version() >= SEVERAL_FROM;
        Collection<String> keys = several ? new LinkedHashSet<>(request.coordinatorKeys()) : List.of(request.key());
        Answers.ofEach(keys, key -> find(key, request.keyType(), call.listener()))
                .thenAccept(found -> {
                    FindCoordinatorResponseData response = new FindCoordinatorResponseData();
                    if (several) response.setCoordinators(found);
                    else single(response, found.get(0));
                    call.answer(response);
                });
    }

    /** Fills the single-key response of older versions, in which Kafka sends an error message even on success. */
    private static void single(FindCoordinatorResponseData response, Coordinator found) {
        boolean isFound = found.errorCode() == Errors.NONE.code();
        response.setNodeId(found.nodeId())
                .setHost(found.host())
                .setPort(found.port())
                .setErrorCode(found.errorCode())
                .setErrorMessage(isFound ? Errors.NONE.message() : found.errorMessage());
    }

    /** Never fails. */
    private CompletionStage<Coordinator> find(String key, byte type, String listener) {
        if (type != GROUP && type != TRANSACTION && type != SHARE)
            return refused(
                    key,
                    Errors.INVALID_REQUEST,
                    "coordinators are of groups (0), transactional ids (1) or share groups (2)");
        if (type == TRANSACTION && key.isEmpty())
            return refused(key, Errors.INVALID_REQUEST, "a transactional id is not empty");
        if (type == SHARE)
            return refused(
                    key,
                    Errors.COORDINATOR_NOT_AVAILABLE,
                    "share groups are coordinated as other groups (0); brokers keep the state of their partitions");
        if (type == GROUP && !Coordinators.isName(key, false))
            return refused(key, Errors.INVALID_GROUP_ID, "no group has such a name");
        CompletionStage<NodeImage> found =
                type == GROUP ? coordinators.find(key) : coordinators.findOfTransactions(key);
        return found.handle((node, failure) -> node == null
                ? nowhere(
                        key,
                        Errors.COORDINATOR_NOT_AVAILABLE,
                        "the coordinator does not answer: "
                                + Failures.refusal(failure).message())
                : at(key, node, listener));
    }

    private static CompletionStage<Coordinator> refused(String key, Errors why, String sentence) {
        return CompletableFuture.completedFuture(nowhere(key, why, sentence));
    }

    private static Coordinator at(String key, NodeImage node, String listener) {
        ListenerAddress at = node.listener(listener).orElse(null);
        if (at == null)
            return nowhere(
                    key,
                    Errors.COORDINATOR_NOT_AVAILABLE,
                    "the coordinator's node " + node.id() + " has no listener " + listener);
        return new Coordinator()
                .setKey(key)
                .setNodeId(node.id())
                .setHost(at.host())
                .setPort(at.port())
                .setErrorMessage("");
    }

    private static Coordinator nowhere(String key, Errors why, String sentence) {
        return new Coordinator()
                .setKey(key)
                .setNodeId(NOWHERE)
                .setHost("")
                .setPort(NOWHERE)
                .setErrorCode(why.code())
                .setErrorMessage(sentence);
    }
}
