package akkord.protocol.services.deadletter;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.CopyId;
import akkord.protocol.share.DeadLetter;
import akkord.protocol.share.DeadLetters;
import akkord.protocol.share.ShareKey;
import akkord.protocol.time.Stages;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Writes dead letters in one request, acknowledged by all in-sync replicas. The target partition is the source
 * partition's number modulo the partition count.
 */
public final class DeadLetterCopy implements DeadLetters {

    private final DeadLetterContext context;
    private final DeadLetterTopic topics;
    private final CopyTurns turns;

    public DeadLetterCopy(DeadLetterContext context) {
        this.context = context;
        this.topics = new DeadLetterTopic(context);
        this.turns = new CopyTurns(context.settings().copiesAtATimeMax(), context.threads());
    }

    @Override
    public CompletionStage<Copied> copy(ShareKey key, List<DeadLetter> letters, Numbers numbers) {
        return turns.take()
                .thenCompose(turn -> inTime(key, letters, numbers).whenComplete((copied, failure) -> turns.done()));
    }

    private CompletionStage<Copied> inTime(ShareKey key, List<DeadLetter> letters, Numbers numbers) {
        return start(key, letters, numbers)
                .toCompletableFuture()
                .orTimeout(context.settings().timeout().toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> new Copied(0, refusal(failure)));
    }

    private CompletionStage<Copied> start(ShareKey key, List<DeadLetter> letters, Numbers numbers) {
        try {
            Optional<String> name = Optional.ofNullable(
                    context.metadata().image().topicNames().get(key.partition().topic()));
            // A deleted topic has no record to keep, and gets no default topic.
            if (name.isEmpty() && usesDefaultTopic(key))
                return CompletableFuture.completedFuture(new Copied(letters.size(), null));
            // of a topic that is deleted only its id is known
            TopicPartition source = new TopicPartition(
                    name.orElse(key.partition().topic().toString()),
                    key.partition().partition());
            return topics.of(key.group(), source.topic())
                    .thenCompose(topic -> originals(key, source, name.isPresent(), letters)
                            .thenCompose(found -> write(topic, key, source, letters, found, numbers)));
        } catch (RuntimeException broken) {
            return CompletableFuture.failedFuture(broken);
        }
    }

    private boolean usesDefaultTopic(ShareKey key) {
        return context.groups().of(key.group()).text(DeadLetterTopic.NAME).isEmpty();
    }

    private CompletionStage<OriginalRecords.Found> originals(
            ShareKey key, TopicPartition source, boolean isThere, List<DeadLetter> letters) {
        boolean areWanted =
                usesDefaultTopic(key) || context.groups().of(key.group()).flag(DeadLetterTopic.COPY);
        return areWanted && isThere
                ? OriginalRecords.read(
                        context.fetch(), source, letters, context.settings().bytesMax())
                : CompletableFuture.completedFuture(OriginalRecords.Found.none(letters));
    }

    private CompletionStage<Copied> write(
            TopicImage topic,
            ShareKey key,
            TopicPartition source,
            List<DeadLetter> letters,
            OriginalRecords.Found found,
            Numbers numbers) {
        int bytesMax = Math.min(
                context.messageBytesMax().applyAsInt(topic), context.settings().recordBytesMax());
        List<LogRecord> records = new LetterRecords(source, key.group(), bytesMax)
                .of(letters, found, index -> List.of(id(key, numbers, index).header(topic.id())));
        TopicPartition to = new TopicPartition(
                topic.name(), source.partition() % topic.partitions().size());
        return context.produce()
                .appendCopies(to, records)
                .thenApplyAsync(offset -> new Copied(records.size(), null), context.threads());
    }

    private static CopyId id(ShareKey key, Numbers numbers, int index) {
        String source = CopyId.sourceIn(key.partition(), "share-" + Long.toHexString(numbers.series()));
        return new CopyId(source, numbers.first() + index, numbers.first());
    }

    private static Refusal refusal(Throwable failure) {
        Throwable cause = Stages.cause(failure);
        if (cause instanceof RefusedException refused) return refused.refusal();
        if (cause instanceof TimeoutException)
            return new Refusal(
                    ErrorCode.REQUEST_TIMED_OUT, "the topic's leader, or the records' own, did not answer in time");
        return new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, String.valueOf(cause.getMessage()));
    }
}
