package akkord.protocol.door.kafka.group;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupName;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupType;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.time.Stages;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionReply;
import java.util.Arrays;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Shared by the group handlers: validates group names, maps errors and locates coordinators. */
public final class Coordinators {

    static final String PROTOCOLS = "group.coordinator.rebalance.protocols";

    private final GroupContext context;

    Coordinators(GroupContext context) {
        this.context = context;
    }

    /** The node on which the group's coordinator runs; fails if it is unavailable. */
    CompletionStage<NodeImage> find(String group) {
        return context.groups()
                .<GroupReply.Located>ask(group, GroupCommand.Locate::of)
                .thenApply(located -> node(located.node()));
    }

    /** The node on which the coordinator of a transactional id runs; fails if it is unavailable. */
    CompletionStage<NodeImage> findOfTransactions(String transactionalId) {
        return context.transactions()
                .<TransactionReply.Located>ask(transactionalId, TransactionCommand.Locate::of)
                .thenApply(located -> node(located.node()));
    }

    private NodeImage node(int id) {
        if (id < 0)
            throw new RefusedException(ErrorCode.COORDINATOR_NOT_AVAILABLE, "the coordinator is stopping or moving");
        NodeImage node = context.metadata().image().nodes().get(id);
        if (node == null)
            throw new RefusedException(ErrorCode.COORDINATOR_NOT_AVAILABLE, "node " + id + " is not known yet");
        return node;
    }

    /** Whether groups of that type are offered on this node. */
    static boolean offers(BrokerSettings settings, GroupType type) {
        return Arrays.stream(String.valueOf(settings.text(PROTOCOLS)).split(","))
                .map(String::trim)
                .anyMatch(type.text()::equals);
    }

    /** Whether {@code group} is a valid name. The empty name is valid only for a group without members. */
    public static boolean isName(@Nullable String group, boolean withMembers) {
        return group != null && GroupName.isPossible(group) && !(withMembers && group.isEmpty());
    }

    public static short code(@Nullable Refusal why) {
        return why == null ? Errors.NONE.code() : why.code().number();
    }

    /** The error code for a failed request to a coordinator, which usually makes clients look it up again. */
    public static short code(Throwable failure) {
        Throwable cause = Stages.cause(failure);
        return cause instanceof RefusedException refused
                ? refused.refusal().code().number()
                : Errors.UNKNOWN_SERVER_ERROR.code();
    }
}
