package akkord.protocol.door.grpc.port;

import akka.stream.Attributes;
import akka.stream.BidiShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.AbstractInOutHandler;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.TimerGraphStageLogic;
import akka.util.ByteString;
import akkord.protocol.security.tls.PlainHttp;

/** Stands between TLS and the socket, and answers plain HTTP with a hint to https://. All other bytes pass unchanged. */
final class HttpsHint extends GraphStage<BidiShape<ByteString, ByteString, ByteString, ByteString>> {

    private final Inlet<ByteString> fromTls = Inlet.create("fromTls");
    private final Outlet<ByteString> toSocket = Outlet.create("toSocket");
    private final Inlet<ByteString> fromSocket = Inlet.create("fromSocket");
    private final Outlet<ByteString> toTls = Outlet.create("toTls");
    private final BidiShape<ByteString, ByteString, ByteString, ByteString> shape =
            BidiShape.of(fromTls, toSocket, fromSocket, toTls);

    @Override
    public BidiShape<ByteString, ByteString, ByteString, ByteString> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends TimerGraphStageLogic {

        private boolean isFirst = true;
        private boolean isHttp;

        Logic() {
            super(shape);
            setHandlers(fromTls, toSocket, new Direction(fromTls, toSocket));
            setHandlers(fromSocket, toTls, new Direction(fromSocket, toTls) {
                @Override
                public void onPush() {
                    received(grab(fromSocket));
                }
            });
        }

        private void received(ByteString bytes) {
            if (isFirst && bytes.nonEmpty()) {
                isFirst = false;
                isHttp = PlainHttp.begins(bytes.apply(0), bytes.size() > 1 ? bytes.apply(1) : 0);
                if (isHttp) {
                    emit(toSocket, ByteString.fromArrayUnsafe(PlainHttp.response()));
                    scheduleOnce("linger", PlainHttp.LINGER);
                }
            }
            if (isHttp) pull(fromSocket);
            else push(toTls, bytes);
        }

        @Override
        public void onTimer(Object linger) {
            completeStage();
        }

        /** Passes on bytes, demand and the end of one direction, and leaves the other direction open. */
        private class Direction extends AbstractInOutHandler {

            private final Inlet<ByteString> in;
            private final Outlet<ByteString> out;

            Direction(Inlet<ByteString> in, Outlet<ByteString> out) {
                this.in = in;
                this.out = out;
            }

            @Override
            public void onPush() {
                ByteString bytes = grab(in);
                if (!isHttp) push(out, bytes);
            }

            @Override
            public void onPull() {
                if (!hasBeenPulled(in)) tryPull(in);
            }

            @Override
            public void onUpstreamFinish() {
                complete(out);
            }

            @Override
            public void onUpstreamFailure(Throwable failure) {
                fail(out, failure);
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
                cancel(in, cause);
            }
        }
    }
}
