package akkord.system.amqp10;

import static akkord.system.amqp10.RawClient.frame;
import static akkord.system.amqp10.RawClient.receiver;
import static akkord.system.amqp10.RawClient.sender;
import static akkord.system.amqp10.RawClient.transfer;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.amqp.v10.codec.Codec;
import akkord.protocol.door.amqp.v10.codec.Frame;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Decimal64;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;

/** Sends a node frames that are wrong on purpose or by chance. */
record WrongFrames(int port, String queue) {

    private static final int CONVERSATIONS = Integer.getInteger("akkord.amqp10.conversations", 250);
    private static final ByteString TEXT = Codec.AMQP.encode(new AmqpValue<>("text"));

    void checkEach() throws IOException {
        assertCloses("framing-error", "this one has 65537", ByteString.fromHex("0001000102000000"));
        assertCloses("framing-error", "data offset", ByteString.fromHex("0000000809000000"));
        assertCloses("decode-error", "nest at most", raw(nested(10_000)));
        assertCloses("decode-error", "nest at most", raw(ByteString.copyFrom(new byte[60_000])));
        assertCloses("decode-error", "more elements", raw(ByteString.fromHex("f0000000057fffffff41")));
        assertCloses("decode-error", "no performative", raw(TEXT));
        assertCloses("not-allowed", "second Open", frame(RawClient.open()));
        assertCloses("unattached-handle", "handle 7", frame(new Detach().setHandle(7)));
        assertCloses("not-allowed", "handle", frame(transfer(7, 0), TEXT));
        assertCloses("handle-in-use", "handle 0", frame(sender(0, queue)), frame(receiver(0, queue)));
        assertCloses(
                "not-allowed",
                "link of this name",
                frame(sender(0, queue)),
                frame(sender(0, queue).setHandle(1)));

        assertRejects("decode-error", "no section", transfer(0, 0), Codec.AMQP.encode("bare"));
        assertRejects("decode-error", "out of order", transfer(0, 0), TEXT, new Header());
        assertRejects(
                "decode-error",
                "nest at most",
                transfer(0, 0),
                ByteString.fromHex("005374").concat(nested(5_000)));
        assertRejects("not-implemented", "format", transfer(0, 0).setMessageFormat(1), TEXT);
        assertRejects("unknown-id", "no transaction", transfer(0, 0).setState(inTransaction("9")), TEXT);

        try (RawClient client = started().write(frame(sender(0, queue)))) {
            ByteString part = ByteString.copyFrom(new byte[60_000]);
            for (int count = 0; count < 300; count++)
                client.write(frame(transfer(0, 0).setMore(true), part));
            assertError(client.await(Detach.class).getError(), "message-size-exceeded", "message-size-max");
        }
    }

    /** Damages a conversation that uses every kind of link. The node must end each connection, and never by a fault of its own. */
    void fuzz() throws IOException {
        long seed = Long.getLong("seed", 1);
        System.out.println("fuzzing AMQP 1.0 with -Dseed=" + seed);
        Random random = new Random(seed);
        for (int round = 0; round < CONVERSATIONS; round++) {
            List<ByteString> frames = conversation(random.nextInt(8) == 0);
            for (int changes = round == 0 ? 0 : 1 + random.nextInt(2); changes > 0; changes--) damage(frames, random);
            try (RawClient client = new RawClient(port)) {
                assertThat(client.write(frames.toArray(ByteString[]::new)).finish())
                        .as("round %d of the seed %d", round, seed)
                        .doesNotContain("amqp:internal-error");
            }
        }
    }

    /** Uses a topic, so that a damaged address seldom makes a durable queue. */
    private List<ByteString> conversation(boolean hasSasl) {
        String topic = "/topic/f";
        Attach selective = receiver(1, topic);
        selective
                .getSource()
                .setFilter(Map.of(
                        Symbol.valueOf("s"),
                        new UnknownDescribedType(
                                Symbol.valueOf("apache.org:selector-filter:string"), "n > 1 OR t LIKE 'a%'")));
        Object[] sections = {
            new Header().setDurable(true).setTimeToLive(60_000),
            new MessageAnnotations(Map.of(Symbol.valueOf("x-list"), List.of(1, "a", new int[] {1, 2}))),
            new Properties().setMessageId(new UUID(1, 2)).setTo(topic).setReplyTo("/queues/a%20b"),
            new ApplicationProperties(Map.of("n", 2, "d", new Decimal64(17L))),
            TEXT
        };
        List<ByteString> frames = new ArrayList<>();
        if (hasSasl) {
            SaslInit plain = new SaslInit()
                    .setMechanism(Symbol.valueOf("PLAIN"))
                    .setInitialResponse(new Binary("\0guest\0guest".getBytes(UTF_8)));
            frames.addAll(List.of(
                    RawClient.SASL_HEADER,
                    Frame.of(Frame.SASL, 0, Codec.SASL.encode(plain)).bytes()));
        }
        frames.addAll(List.of(
                RawClient.HEADER,
                frame(RawClient.open()),
                frame(RawClient.begin(100)),
                frame(sender(0, null)),
                frame(selective),
                frame(RawClient.flow(0, 100).setHandle(1).setDeliveryCount(0).setLinkCredit(5)),
                frame(transfer(0, 0), sections),
                frame(sender(2, null).setTarget(new Coordinator())),
                frame(transfer(2, 1), new AmqpValue<>(new Declare())),
                frame(transfer(0, 2).setState(inTransaction("1")).setMore(true), new Properties().setTo(topic)),
                frame(transfer(0, 2), TEXT),
                frame(receiver(3, null).setSource(new Source().setDynamic(true))),
                frame(new Disposition()
                        .setRole(Role.RECEIVER)
                        .setFirst(0)
                        .setLast(3)
                        .setSettled(true)
                        .setState(inTransaction("1").setOutcome(Accepted.getInstance()))),
                frame(transfer(2, 3), new AmqpValue<>(new Discharge().setTxnId(new Binary("1".getBytes(UTF_8))))),
                frame(RawClient.flow(0, 100)
                        .setHandle(1)
                        .setDeliveryCount(0)
                        .setLinkCredit(5)
                        .setDrain(true)),
                frame(new Detach().setHandle(1).setClosed(true)),
                frame(new End()),
                frame(new Close())));
        return frames;
    }

    private static void damage(List<ByteString> frames, Random random) {
        int index = random.nextInt(frames.size());
        switch (random.nextInt(8)) {
            case 0 -> frames.remove(index);
            case 1 -> frames.add(random.nextInt(frames.size()), frames.get(index));
            case 2 -> Collections.swap(frames, index, random.nextInt(frames.size()));
            default -> {
                byte[] bytes = frames.get(index).toByteArray();
                int at = random.nextInt(bytes.length);
                bytes[at] = (byte) (random.nextBoolean() ? random.nextInt(256) : 0x40 + random.nextInt(6));
                frames.set(index, ByteString.copyFrom(bytes));
            }
        }
    }

    private void assertCloses(String condition, String sentence, ByteString... frames) throws IOException {
        try (RawClient client = started().write(frames)) {
            assertError(client.await(Close.class).getError(), condition, sentence);
        }
    }

    private void assertRejects(String condition, String sentence, Transfer transfer, Object... sections)
            throws IOException {
        try (RawClient client = started().write(frame(sender(0, queue)), frame(transfer, sections))) {
            DeliveryState state = client.await(Disposition.class).getState();
            Object outcome = state instanceof TransactionalState wrapped ? wrapped.getOutcome() : state;
            assertThat(outcome).as(sentence).isInstanceOf(Rejected.class);
            assertError(((Rejected) outcome).getError(), condition, sentence);
            assertThat(client.write(frame(transfer(0, 1), TEXT))
                            .await(Disposition.class)
                            .getState())
                    .isInstanceOf(Accepted.class);
        }
    }

    private static void assertError(ErrorCondition error, String condition, String sentence) {
        assertThat(error.getCondition() + " " + error.getDescription()).contains(":" + condition + " ", sentence);
    }

    private RawClient started() throws IOException {
        return new RawClient(port).start(RawClient.open(), 100);
    }

    private static TransactionalState inTransaction(String id) {
        return new TransactionalState().setTxnId(new Binary(id.getBytes(UTF_8)));
    }

    private static ByteString raw(ByteString body) {
        return Frame.of(Frame.AMQP, 0, body).bytes();
    }

    /** Lists within lists, of about this size. */
    private static ByteString nested(int bytes) {
        ByteBuffer lists = ByteBuffer.allocate(bytes / 9 * 9 + 1);
        while (lists.remaining() > 1)
            lists.put((byte) 0xd0).putInt(lists.remaining() - 4).putInt(1);
        return ByteString.copyFrom(lists.put((byte) 0x45).flip());
    }
}
