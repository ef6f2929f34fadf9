package akkord.protocol.memory;

import akka.actor.typed.javadsl.Adapter;
import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.AbstractInHandler;
import akka.stream.stage.AbstractOutHandler;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akkord.protocol.memory.core.Pool;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Counts each element in the node's budget until the next stage asks for another. For sources whose elements cannot be reserved in
 * advance. Fails with {@link MemoryAccount#refusal} when the budget is far overdrawn.
 */
public final class HeldUntilPulled<T> extends GraphStage<FlowShape<T, T>> {

    private final Inlet<T> in = Inlet.create("HeldUntilPulled.in");
    private final Outlet<T> out = Outlet.create("HeldUntilPulled.out");
    private final Pool pool;
    private final ToLongFunction<T> weight;

    public HeldUntilPulled(ToLongFunction<T> weight) {
        this(Pool.IN_FLIGHT, weight);
    }

    public HeldUntilPulled(Pool pool, ToLongFunction<T> weight) {
        this.pool = pool;
        this.weight = weight;
    }

    @Override
    public FlowShape<T, T> shape() {
        return FlowShape.of(in, out);
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends GraphStageLogic {
        private @Nullable MemoryAccount account;

        Logic() {
            super(shape());
            setHandler(in, new AbstractInHandler() {
                @Override
                public void onPush() {
                    T element = grab(in);
                    if (account().addUnlessOverdrawn(weight.applyAsLong(element))) push(out, element);
                    else failStage(MemoryAccount.refusal());
                }
            });
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    account().set(0);
                    pull(in);
                }
            });
        }

        private MemoryAccount account() {
            if (account == null)
                account =
                        NodeMemory.of(Adapter.toTyped(materializer().system())).open(pool);
            return account;
        }

        @Override
        public void postStop() {
            if (account != null) account.close();
        }
    }
}
