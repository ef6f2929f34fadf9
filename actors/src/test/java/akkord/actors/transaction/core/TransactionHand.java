package akkord.actors.transaction.core;

import akkord.actors.transaction.core.TransactionEffect.AskProducerId;
import akkord.actors.transaction.core.TransactionEffect.SendMarkers;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.transaction.DirectoryEntry;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionReply.Ended;
import akkord.protocol.transaction.TransactionReply.Joined;
import akkord.protocol.transaction.TransactionReply.ProducerGiven;
import akkord.protocol.transaction.TransactionRequest.AddGroup;
import akkord.protocol.transaction.TransactionRequest.AddPartitions;
import akkord.protocol.transaction.TransactionRequest.End;
import akkord.protocol.transaction.TransactionRequest.InitProducer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A core driven by hand: writes are done at once, and so are answers of others unless a test holds them back. What a request leads to is
 * put into words: a producer and its epoch ({@code 7/0}), an error, or that it {@link #WAITS}.
 */
final class TransactionHand {

    static final String WAITS = "waits";
    static final TopicId TOPIC = new TopicId(1, 1);
    static final int TIMEOUT_MILLIS = 60_000;
    static final long EXPIRATION_MILLIS = 600_000;
    static final long WAIT_MILLIS = 5_000;
    static final TransactionLimits LIMITS = new TransactionLimits(
            900_000,
            EXPIRATION_MILLIS,
            WAIT_MILLIS,
            3,
            1_000,
            new TransactionLimits.MarkerPace(1_000, 20, 640, 10_000));

    final List<TransactionEvent> journal = new ArrayList<>();
    final List<SendMarkers> markers = new ArrayList<>();
    final List<DirectoryEntry> directory = new ArrayList<>();
    final List<String> story = new ArrayList<>();
    /** Answers in the order in which they were given. */
    final List<String> answers = new ArrayList<>();

    int writes;
    int producerIdsAsked;
    boolean markersAreAnswered = true;
    boolean controllerAnswers = true;
    boolean directoryAnswers = true;
    long nextProducerId = 7;
    long now = 50_000;
    TransactionCore core = new TransactionCore("t", LIMITS);

    static TopicIdPartition partition(int number) {
        return new TopicIdPartition(TOPIC, number);
    }

    String init() {
        return init(InitProducer.UNKNOWN, -1);
    }

    String init(long id, int epoch) {
        return init(id, epoch, TIMEOUT_MILLIS);
    }

    String init(long id, int epoch, int timeoutMillis) {
        InitProducer request = new InitProducer(timeoutMillis, id, (short) epoch);
        return ask(to -> core.initProducer(request, to, now), this::given);
    }

    /** As Begin over gRPC with a number. */
    String begin(long sender, long sequence) {
        InitProducer request =
                new InitProducer(TIMEOUT_MILLIS, InitProducer.UNKNOWN, (short) -1, new RequestNumber(sender, sequence));
        return ask(to -> core.initProducer(request, to, now), this::given);
    }

    /** As ForceAbort over gRPC. */
    String forceAbort(long id, int epoch, long startMillis) {
        InitProducer request = new InitProducer(
                TIMEOUT_MILLIS,
                InitProducer.UNKNOWN,
                (short) -1,
                null,
                new InitProducer.Begun(id, (short) epoch, startMillis));
        return ask(to -> core.initProducer(request, to, now), this::given);
    }

    private String given(ProducerGiven reply) {
        return words(reply.why(), reply.producerId() + "/" + reply.epoch());
    }

    /** @return the number of the transaction */
    String join(long id, int epoch, int... partitions) {
        return join(id, epoch, false, partitions);
    }

    String join(long id, int epoch, boolean onlyCheck, int... partitions) {
        List<TopicIdPartition> named =
                IntStream.of(partitions).mapToObj(TransactionHand::partition).toList();
        AddPartitions request = new AddPartitions(id, (short) epoch, named, onlyCheck);
        return ask(to -> core.addPartitions(request, to, now), this::joined);
    }

    String joinGroup(long id, int epoch, String group) {
        AddGroup request = new AddGroup(id, (short) epoch, group, false);
        return ask(to -> core.addGroup(request, to, now), this::joined);
    }

    private String joined(Joined reply) {
        return words(reply.why(), Integer.toString(reply.transaction()));
    }

    /** As clients do that keep their epoch. */
    String commit(long id, int epoch) {
        return end(new End(id, (short) epoch, true, false));
    }

    String abort(long id, int epoch) {
        return end(new End(id, (short) epoch, false, false));
    }

    /** As clients do that have an epoch for each transaction (KIP-890). */
    String commitAndBump(long id, int epoch) {
        return end(new End(id, (short) epoch, true, true));
    }

    String commitUnlessEmpty(long id, int epoch) {
        return end(new End(id, (short) epoch, true, true, true));
    }

    String abortAndBump(long id, int epoch) {
        return end(new End(id, (short) epoch, false, true));
    }

    private String end(End request) {
        return ask(to -> core.end(request, to, now), this::ended);
    }

    private String ended(Ended reply) {
        return words(reply.why(), reply.producerId() + "/" + reply.epoch());
    }

    private static String words(@Nullable Refusal why, String otherwise) {
        return why == null ? otherwise : why.code().toString();
    }

    private <R> String ask(Function<Consumer<R>, List<TransactionEffect>> request, Function<R, String> words) {
        List<String> answer = new ArrayList<>();
        carryOut(request.apply(reply -> {
            answer.add(words.apply(reply));
            answers.add(words.apply(reply));
        }));
        return answer.isEmpty() ? WAITS : answer.get(0);
    }

    void pass(long millis) {
        now += millis;
        carryOut(core.timePassed(now));
    }

    /** Nobody has asked for long. */
    void rest() {
        carryOut(core.rest(now));
    }

    /** The coordinator runs elsewhere now, and has what was written. */
    void failOver() {
        core = new TransactionCore("t", LIMITS);
        journal.forEach(core::replay);
        carryOut(core.recovered(now));
    }

    /** As if the id had been used for long already. */
    void has(ProducerIdentity producer) {
        if (init().equals(WAITS)) throw new IllegalStateException("the id is in use");
        carryOut(List.of(new TransactionEffect.Persist(
                new TransactionEvent.ProducerGiven(producer, null, TIMEOUT_MILLIS, now, null))));
        failOver();
    }

    TransactionMarker marker() {
        return markers.get(markers.size() - 1).marker();
    }

    /** All to whom the latest markers went have them. */
    void answerMarkers() {
        SendMarkers latest = markers.get(markers.size() - 1);
        answerMarkers(latest, null);
    }

    void answerMarkers(SendMarkers sent, @Nullable Refusal why) {
        carryOut(core.markersAnswered(sent.marker().transaction(), sent.partitions(), sent.groups(), why, now));
    }

    void refuseMarkers() {
        Refusal why = new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "moved");
        carryOut(core.markersAnswered(marker().transaction(), List.of(), List.of(), why, now));
    }

    void carryOut(List<TransactionEffect> effects) {
        if (effects.stream().anyMatch(TransactionEffect.Persist.class::isInstance)) writes++;
        for (TransactionEffect effect : effects)
            if (effect instanceof TransactionEffect.Persist persist) journal.add(persist.event());
        if (effects.stream().anyMatch(TransactionEffect.Persist.class::isInstance)) core.written(now);
        for (TransactionEffect effect : effects) carryOut(effect);
    }

    private void carryOut(TransactionEffect effect) {
        if (effect instanceof TransactionEffect.Answer<?> answer) answer.give();
        else if (effect instanceof SendMarkers sent) {
            markers.add(sent);
            if (markersAreAnswered) answerMarkers();
        } else if (effect instanceof AskProducerId) {
            producerIdsAsked++;
            if (controllerAnswers) carryOut(core.producerIdAnswered(nextProducerId++, now));
        } else if (effect instanceof TransactionEffect.Announce announce) {
            directory.add(announce.entry());
            if (directoryAnswers) carryOut(core.announced(announce.entry(), now));
        } else if (effect instanceof TransactionEffect.Tell tell) story.add(tell.kind());
    }
}
