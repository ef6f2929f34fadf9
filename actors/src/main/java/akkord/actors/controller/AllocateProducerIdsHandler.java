package akkord.actors.controller;

import akka.pattern.StatusReply;
import akkord.actors.controller.ControllerEvent.ProducerIdsAllocated;
import akkord.protocol.controller.ControllerCommand.AllocateProducerIds;
import akkord.protocol.controller.ControllerCommand.ProducerIdBlock;

/**
 * Allocates the next block of producer ids to a node. The unused rest of a block is lost when the node stops, which is
 * harmless.
 */
final class AllocateProducerIdsHandler implements CommandHandler<AllocateProducerIds, StatusReply<ProducerIdBlock>> {

    private final ControllerRules rules;

    AllocateProducerIdsHandler(ControllerRules rules) {
        this.rules = rules;
    }

    @Override
    public Decision<StatusReply<ProducerIdBlock>> decide(ControllerState state, AllocateProducerIds command) {
        if (!state.nodes().containsKey(command.node()))
            return Decision.nothing(
                    StatusReply.error("node " + command.node() + " is not registered, so it is given no producer ids"));
        int count = rules.limits().producerIdsPerBlock();
        long first = state.nextProducerId();
        return new Decision<>(
                new ProducerIdsAllocated(command.node(), first, count),
                StatusReply.success(new ProducerIdBlock(first, count)));
    }
}
