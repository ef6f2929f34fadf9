package akkord.protocol.door.kafka.transaction;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.door.kafka.handler.NodeState;
import java.util.function.Predicate;

/** The node's services for transaction requests. */
public interface TransactionContext extends NodeState {

    ControllerAccess controller();

    /** This node's settings from its file; dynamic ones are in the metadata. */
    BrokerSettings settings();

    /**
     * The names that a regular expression matches from beginning to end, in time in proportion to their length. Throws
     * {@link akkord.protocol.domain.RefusedException} INVALID_REGULAR_EXPRESSION.
     */
    Predicate<String> names(String expression);
}
