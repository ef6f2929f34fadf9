package akkord.protocol.services.sql.process;

import akkord.protocol.grpc.engine.CallResult;
import akkord.protocol.grpc.engine.NodeCall;
import java.util.function.Consumer;

/** Answers the requests of one running statement. No method blocks or throws. */
public interface EngineCalls {

    /** @param reply called once, from any thread, if the request has a result */
    void answer(NodeCall call, Consumer<CallResult> reply);

    /** The statement has ended: stops its reads. */
    void close();
}
