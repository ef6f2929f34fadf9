package akkord.actors.transaction;

import akkord.actors.gather.UnansweredRequests;
import akkord.actors.transaction.core.TransactionCore;
import akkord.actors.transaction.core.TransactionEffect;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionCommand.AddGroup;
import akkord.protocol.transaction.TransactionCommand.AddPartitions;
import akkord.protocol.transaction.TransactionCommand.Describe;
import akkord.protocol.transaction.TransactionCommand.End;
import akkord.protocol.transaction.TransactionCommand.InitProducer;
import akkord.protocol.transaction.TransactionCommand.Locate;
import akkord.protocol.transaction.TransactionCommand.Stop;
import akkord.protocol.transaction.TransactionCommand.Wake;
import akkord.protocol.transaction.TransactionReply.Located;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;

/** Dispatches each command to the core. The table is static because there may be many transactional ids. */
final class TransactionCommands {

    private static final Map<Class<?>, BiFunction<TransactionCommands, TransactionCommand, List<TransactionEffect>>>
            TABLE = new HashMap<>();

    static {
        row(
                InitProducer.class,
                (id, init) ->
                        id.core.initProducer(init.request(), id.unanswered.until(init, init.replyTo()), id.asked()));
        row(
                AddPartitions.class,
                (id, add) -> id.core.addPartitions(add.request(), id.unanswered.until(add, add.replyTo()), id.asked()));
        row(
                AddGroup.class,
                (id, add) -> id.core.addGroup(add.request(), id.unanswered.until(add, add.replyTo()), id.asked()));
        row(End.class, (id, end) -> id.core.end(end.request(), id.unanswered.until(end, end.replyTo()), id.asked()));
        row(
                Describe.class,
                (id, describe) ->
                        List.of(new TransactionEffect.Answer<>(describe.replyTo()::tell, id.core.describe())));
        row(Locate.class, TransactionCommands::onLocate);
        row(Wake.class, (id, wake) -> id.core.nodeLost(id.now()));
        row(Stop.class, TransactionCommands::onStop);
    }

    private final TransactionCore core;
    private final UnansweredRequests<TransactionCommand> unanswered;
    private final TransactionContext context;
    private long lastAskedMillis;
    private boolean stopping;

    TransactionCommands(
            TransactionCore core, UnansweredRequests<TransactionCommand> unanswered, TransactionContext context) {
        this.core = core;
        this.unanswered = unanswered;
        this.context = context;
        this.lastAskedMillis = now();
    }

    private static <C extends TransactionCommand> void row(
            Class<C> kind, BiFunction<TransactionCommands, C, List<TransactionEffect>> what) {
        TABLE.put(kind, (id, command) -> what.apply(id, kind.cast(command)));
    }

    List<TransactionEffect> take(TransactionCommand command) {
        return Objects.requireNonNull(TABLE.get(command.getClass()), "every kind of command has a row")
                .apply(this, command);
    }

    private List<TransactionEffect> onLocate(Locate locate) {
        asked();
        locate.replyTo().tell(new Located(context.nodeId()));
        return List.of();
    }

    private List<TransactionEffect> onStop(Stop stop) {
        stopping = true;
        return List.of();
    }

    /** Whether a stop command has arrived. Commands in later batches are not executed, and their senders retry. */
    boolean isStopping() {
        return stopping;
    }

    long lastAskedMillis() {
        return lastAskedMillis;
    }

    private long asked() {
        lastAskedMillis = now();
        return lastAskedMillis;
    }

    private long now() {
        return context.clock().getAsLong();
    }
}
