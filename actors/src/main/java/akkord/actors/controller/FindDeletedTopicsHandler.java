package akkord.actors.controller;

import akkord.protocol.controller.ControllerCommand.DeletedTopics;
import akkord.protocol.controller.ControllerCommand.FindDeletedTopics;
import akkord.protocol.domain.TopicId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Tells a returning node or a transaction which of its topics have been deleted. */
final class FindDeletedTopicsHandler implements CommandHandler<FindDeletedTopics, DeletedTopics> {

    @Override
    public Decision<DeletedTopics> decide(ControllerState state, FindDeletedTopics command) {
        Set<TopicId> asked = new HashSet<>(command.topics());
        if (command.haveExisted()) {
            state.topics().values().forEach(topic -> asked.remove(topic.id()));
            return Decision.nothing(new DeletedTopics(List.copyOf(asked)));
        }
        return Decision.nothing(new DeletedTopics(
                state.deletedTopics().stream().filter(asked::contains).toList()));
    }
}
