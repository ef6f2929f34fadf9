package akkord.protocol.door.amqp.v10.link;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.amqp.v10.codec.Codec;
import akkord.protocol.door.amqp.v10.codec.Frame;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.apache.qpid.protonj2.engine.Engine;
import org.apache.qpid.protonj2.engine.EngineFactory;
import org.apache.qpid.protonj2.engine.OutgoingDelivery;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.engine.Session;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Performative;
import org.apache.qpid.protonj2.types.transport.Role;
import org.junit.jupiter.api.Test;

class OutgoingTransfersTest {

    /** A sender lists a delivery for as long as the engine holds memory for it. */
    @Test
    void aMessageOfManyFramesLeavesNothingInTheEngineOnceItIsSettled() {
        List<Sender> senders = new ArrayList<>();
        Engine engine = EngineFactory.PROTON.createNonSaslEngine().outputConsumer(frame -> {});
        engine.start()
                .setContainerId("node")
                .sessionOpenHandler(Session::open)
                .senderOpenHandler(senders::add)
                .open();
        engine.ingest(Codec.buffer(ByteString.fromHex("414d515000010000")));
        ingest(engine, new Open().setContainerId("client"));
        ingest(engine, new Begin().setNextOutgoingId(0).setIncomingWindow(1_000).setOutgoingWindow(1_000));
        ingest(engine, new Attach().setName("link").setHandle(0).setRole(Role.RECEIVER));
        Sender sender = senders.get(0).open();
        ingest(
                engine,
                new Flow()
                        .setIncomingWindow(1_000)
                        .setNextOutgoingId(0)
                        .setOutgoingWindow(1_000)
                        .setHandle(0)
                        .setDeliveryCount(0)
                        .setLinkCredit(1));
        OutgoingTransfers transfers = new OutgoingTransfers(sender, () -> true, bytes -> {});

        OutgoingDelivery delivery = transfers.start(ByteString.copyFrom(new byte[1 << 20]));
        assertThat(transfers.write()).isTrue();
        delivery.settle();

        assertThat(sender.unsettled().size()).isZero();
    }

    private static void ingest(Engine engine, Performative performative) {
        engine.ingest(Codec.buffer(
                Frame.of(Frame.AMQP, 0, Codec.AMQP.encode(performative)).bytes()));
    }
}
