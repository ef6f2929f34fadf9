package akkord.protocol.services.access;

import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.AbstractInHandler;
import akka.stream.stage.AbstractOutHandler;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.TimerGraphStageLogic;
import com.google.protobuf.Message;
import java.time.Duration;

/**
 * Passes one direction of a stream through its {@link GuardedCall}. It buffers no message: it throttles by delaying
 * demand, so the memory bounds upstream and downstream still hold.
 */
final class StreamGate extends GraphStage<FlowShape<Message, Message>> {
    /** The role of the gated messages, which decides how a refusal ends the stream. */
    enum Side {
        /** A refusal completes the stream, as if the client had sent its last request. */
        REQUESTS,
        /** A refusal fails the stream at once. */
        ANSWERS,
        /** A refusal fails the stream after the last acknowledgement. */
        ACKNOWLEDGEMENTS
    }

    private enum Timer {
        RECHECK,
        PAUSE
    }

    private final Inlet<Message> in = Inlet.create("StreamGate.in");
    private final Outlet<Message> out = Outlet.create("StreamGate.out");
    private final GuardedCall call;
    private final Side side;
    private final Duration recheckInterval;

    StreamGate(GuardedCall call, Side side, Duration recheckInterval) {
        this.call = call;
        this.side = side;
        this.recheckInterval = recheckInterval;
    }

    @Override
    public FlowShape<Message, Message> shape() {
        return FlowShape.of(in, out);
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends TimerGraphStageLogic {
        Logic() {
            super(shape());
            setHandler(in, new AbstractInHandler() {
                @Override
                public void onPush() {
                    pass(grab(in));
                }

                @Override
                public void onUpstreamFinish() {
                    if (call.refusal().isDone()) refuse(call.refusal().join());
                    else completeStage();
                }

                @Override
                public void onUpstreamFailure(Throwable cause) {
                    failStage(call.refusal().isDone() ? call.refusal().join() : cause);
                }
            });
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    long pause = call.pause(side);
                    if (pause == 0) pull(in);
                    else scheduleOnce(Timer.PAUSE, Duration.ofNanos(pause));
                }
            });
        }

        @Override
        public void preStart() {
            if (side == Side.ACKNOWLEDGEMENTS) return;
            call.refusal().thenAccept(this.<RuntimeException>createAsyncCallback(this::refuse)::invoke);
            scheduleWithFixedDelay(Timer.RECHECK, recheckInterval, recheckInterval);
        }

        private void pass(Message message) {
            try {
                Message passed = call.pass(side, message);
                if (passed == null) pull(in);
                else push(out, passed);
            } catch (RuntimeException refused) {
                refuse(refused);
            }
        }

        @Override
        public void onTimer(Object timer) {
            try {
                call.recheck();
            } catch (RuntimeException refused) {
                refuse(refused);
                return;
            }
            // a quota that was raised or removed ends the pause early
            if (timer == Timer.PAUSE || (isTimerActive(Timer.PAUSE) && call.pause(side) == 0)) {
                cancelTimer(Timer.PAUSE);
                pull(in);
            }
        }

        private void refuse(RuntimeException why) {
            call.refusal().complete(why);
            if (side == Side.REQUESTS) completeStage();
            else failStage(why);
        }
    }
}
