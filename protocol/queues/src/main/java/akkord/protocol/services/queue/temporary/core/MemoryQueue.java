package akkord.protocol.services.queue.temporary.core;

import static akkord.protocol.queue.QueueOptions.NONE;

import akkord.protocol.domain.Condition;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.offsets.OffsetSet;
import akkord.protocol.queue.DeathReason;
import akkord.protocol.queue.DropDelay;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.MessageTerms;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.QueueCounts;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.SkippedMessages;
import akkord.protocol.queue.UnusedQueue;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The messages and consumers of one temporary queue. Messages for which its owner has no memory wait on the disk.
 * The owner calls {@link #advance} before and after each change, and at {@link
 * #wakeMillis}. A refused change throws a {@link RefusedException} and changes nothing. Times are milliseconds since 1970.
 *
 * @param <C> identifies a consumer
 */
public final class MemoryQueue<C> {

    /** The objects and index entries of a message, and of each of its headers. */
    static final long MESSAGE_BYTES = 320;

    private static final long HEADER_BYTES = 144;

    /** A consumer whose socket takes longer for a delivery no longer holds back those of a lower priority, nor delays a drop. */
    private static final long WRITE_AWAITED_MILLIS = 1_000;

    /** So many messages from the disk can be with consumers even if the node has no memory, so that every queue can be emptied. */
    private static final int LOADED_MIN = 100;

    /** Bounds the messages above the maximum length that wait for one consumer's socket. */
    private static final int UNSENT_MAX = 1_000;

    /** Where a node's queues keep their messages. */
    public interface Storage {

        /** Whether a queue that takes {@code queueBytes} of heap may keep a message of {@code moreBytes} there too. */
        boolean fitsInMemory(long queueBytes, long moreBytes);

        /** Whether there is heap to track another message that stays on the disk while a consumer holds it. */
        boolean canTrackMore();

        Disk disk();
    }

    /** The requests of a queue to its owner. */
    public interface Effects<C> {
        /** The consumer gets no more until {@link MemoryQueue#written}. */
        void deliver(C consumer, List<QueueDelivery> deliveries);

        /** The message has left the queue unprocessed. */
        void deadLetter(QueueMessage message, DeathReason reason);
    }

    private static final class Consumer {
        final int priority;
        final Map<Long, StoredMessage> held = new HashMap<>();
        /** The ids that the consumer has settled with {@link Outcome#SKIP}. */
        OffsetSet skipped = new OffsetSet();

        @Nullable
        String selector;

        int prefetch;
        /** False for a consumer that has only pulled. Such a consumer does not keep an auto-delete queue, nor end it. */
        boolean hasListened;

        boolean isWriting;
        long writingSinceMillis;

        Consumer(int priority) {
            this.priority = priority;
        }
    }

    private final String name;
    private QueueOptions options;
    private final long deliveryBytesMax;
    private final Effects<C> effects;
    private final Storage storage;
    private final WaitingMessages waiting = new WaitingMessages();
    private final SpilledMessages spilled;
    private final SkippedMessages skipped = new SkippedMessages();
    private final DropDelay dropDelay = new DropDelay();
    /** Oldest first. */
    private final Map<C, Consumer> consumers = new LinkedHashMap<>();
    /** The consumers that can take a message now, the one whose turn it is first. */
    private final Set<C> available = new LinkedHashSet<>();

    private @Nullable Consumer exclusive;
    private boolean hasPriorities;

    /** Until when ready messages wait for a consumer of a higher priority that is still writing. */
    private long awaitedUntilMillis = MessageTerms.NEVER;

    private int listening;
    private boolean isLeftByConsumers;
    private long usedMillis;
    private long bytes;
    private long held;
    private long nextId;

    /** The messages that have left their line on the disk, and are still in the queue. */
    private long loaded;

    private long published;
    private long delivered;
    private long acknowledged;
    private long dead;

    /** @param deliveryBytesMax a delivery or a browsed page ends with the message that reaches this size */
    public MemoryQueue(
            String name,
            QueueOptions options,
            long deliveryBytesMax,
            Storage storage,
            Effects<C> effects,
            long nowMillis) {
        this.storage = storage;
        this.spilled = new SpilledMessages(storage.disk(), options);
        this.name = name;
        this.options = options;
        this.deliveryBytesMax = deliveryBytesMax;
        this.effects = effects;
        this.usedMillis = nowMillis;
    }

    /** The heap that a message takes in a queue. */
    public static long heapBytes(QueueMessage message) {
        return MESSAGE_BYTES
                + message.sizeInBytes()
                + HEADER_BYTES * message.headers().size();
    }

    /** Changes the options. The messages in the queue keep their priority and expiry. */
    public void configure(QueueOptions changed, long nowMillis) {
        if (changed.unusedMillis() != options.unusedMillis()) usedMillis = nowMillis;
        options = changed;
        spilled.configure(changed);
    }

    /** Throws if {@link #publish} would refuse the messages. */
    public void check(List<QueueMessage> messages) {
        for (QueueMessage message : messages) message.checkHeaders();
        if (QueueMessage.mustFit(options, messages) && !hasRoomFor(messages.size(), QueueMessage.bodyBytes(messages)))
            throw new RefusedException(
                    Condition.QUEUE_AT_MAXIMUM_LENGTH,
                    "queue \"" + name + "\" is full: it takes at most " + options.capacityText());
    }

    /** Stores all messages or none. */
    public void publish(List<QueueMessage> messages, long nowMillis) {
        try {
            check(messages);
        } catch (RefusedException refused) {
            if (options.overflow() == QueueOptions.Overflow.REJECT_PUBLISH_DLX
                    && refused.refusal().condition() == Condition.QUEUE_AT_MAXIMUM_LENGTH)
                messages.forEach(message -> effects.deadLetter(message.withoutCopyId(), DeathReason.MAXLEN));
            throw refused;
        }
        for (QueueMessage message : messages) store(message.withoutCopyId(), nowMillis, nowMillis);
        published += messages.size();
    }

    /** A message stays in memory if the disk fails. */
    private void store(QueueMessage message, long timestampMillis, long nowMillis) {
        MessageTerms terms = MessageTerms.of(message.headers(), timestampMillis, options);
        long expiresMillis = terms.expiresMillis() == MessageTerms.UNLESS_TAKEN
                ? MessageTerms.takenByMillis(terms.dueMillis(), listening > 0, nowMillis)
                : terms.expiresMillis();
        StoredMessage stored = new StoredMessage(
                new QueueDelivery(nextId++, timestampMillis, false, 0, message), terms, expiresMillis, null);
        if (!storage.fitsInMemory(bytes, stored.bytes) && spilled.add(stored, nowMillis)) return;
        bytes += stored.bytes;
        waiting.add(stored, nowMillis);
    }

    /** Consumers that only pull or have been stopped do not hinder an exclusive one. */
    public void subscribe(C key, ConsumeOptions wanted, long nowMillis) {
        boolean hasExclusive = exclusive != null && (exclusive.prefetch > 0 || !exclusive.hasListened);
        boolean onlyPulls = wanted.equals(ConsumeOptions.ONLY_PULLS);
        if ((hasExclusive && !onlyPulls) || (wanted.exclusive() && listening > 0))
            throw new RefusedException(
                    Condition.EXCLUSIVE_CONSUMER,
                    "queue \"" + name + "\" has "
                            + (hasExclusive ? "an exclusive consumer" : "consumers, so it takes no exclusive one"));
        Consumer consumer = new Consumer(wanted.priority());
        consumers.put(key, consumer);
        if (wanted.exclusive()) exclusive = consumer;
        hasPriorities |= wanted.priority() != 0 && !onlyPulls;
        prefetch(key, wanted.prefetch(), nowMillis);
    }

    public void prefetch(C key, int prefetch, long nowMillis) {
        Consumer consumer = consumer(key);
        listening += (prefetch > 0 ? 1 : 0) - (consumer.prefetch > 0 ? 1 : 0);
        consumer.prefetch = Math.max(0, prefetch);
        consumer.hasListened |= prefetch > 0;
        usedMillis = nowMillis;
        updateAvailability(key, consumer);
    }

    /** Lets the consumer share its skipped messages with the others of this selector; null to keep them to itself. */
    public void setSelector(C key, @Nullable String selector) {
        Consumer consumer = consumer(key);
        if (!Objects.equals(consumer.selector, selector)) consumer.skipped = skipped.of(selector, consumer.skipped);
        consumer.selector = selector;
    }

    /** The consumer's last delivery has reached its client. */
    public void written(C key) {
        Consumer consumer = consumer(key);
        consumer.isWriting = false;
        updateAvailability(key, consumer);
    }

    public Optional<QueueDelivery> pull(C key, long nowMillis) {
        usedMillis = nowMillis;
        return Optional.ofNullable(handNext(key, consumer(key), nowMillis));
    }

    public void settle(C key, List<Long> ids, Outcome outcome, long nowMillis) {
        Consumer consumer = consumer(key);
        for (long id : ids)
            if (!consumer.held.containsKey(id))
                throw new RefusedException(
                        ErrorCode.INVALID_RECORD_STATE,
                        "this consumer does not hold message " + id + " of queue \"" + name + "\"");
        for (long id : ids) {
            StoredMessage message = consumer.held.remove(id);
            if (message != null) settle(message, outcome, nowMillis);
            if (outcome == Outcome.SKIP) consumer.skipped.add(id);
        }
        if (outcome == Outcome.SKIP) {
            consumer.skipped.removeBelow(waiting.firstReadyId());
            skipped.removeBelow(waiting.firstReadyId());
        }
        updateAvailability(key, consumer);
    }

    /** @param ofHeld the outcome of the messages that the consumer still holds */
    public void unsubscribe(C key, Outcome ofHeld, long nowMillis) {
        Consumer consumer = consumer(key);
        prefetch(key, 0, nowMillis);
        consumers.remove(key);
        if (consumer.equals(exclusive)) exclusive = null;
        consumer.held.values().forEach(message -> settle(message, ofHeld, nowMillis));
        if (consumer.hasListened && options.autoDelete())
            isLeftByConsumers = consumers.values().stream().noneMatch(other -> other.hasListened);
    }

    /** Removes the ready and delayed messages, and returns their number. */
    public long purge() {
        long onDisk = spilled.readyCount() + spilled.delayedCount();
        spilled.clear();
        List<StoredMessage> all = waiting.takeAll();
        all.forEach(this::forget);
        return onDisk + all.size();
    }

    /** Frees the disk space of a deleted queue. */
    public void close() {
        purge();
        for (Consumer consumer : consumers.values()) consumer.held.values().forEach(this::forget);
    }

    public List<QueueDelivery> browse(long fromId, long countMax) {
        List<QueueDelivery> page = new ArrayList<>();
        long pageBytes = 0;
        for (long id = fromId; page.size() < countMax && pageBytes < deliveryBytesMax; ) {
            StoredMessage inMemory = waiting.ceiling(id);
            QueueDelivery next = spilled.ceiling(id);
            if (inMemory != null && (next == null || inMemory.id < next.id())) next = inMemory.delivery();
            if (next == null) break;
            page.add(next);
            pageBytes += heapBytes(next.message());
            id = next.id() + 1;
        }
        return page;
    }

    /** Restarts the time after which an unused queue is deleted. */
    public void touch(long nowMillis) {
        usedMillis = nowMillis;
    }

    /** Applies delays and expiry, delivers, and then enforces the maximum length. */
    public void advance(long nowMillis) {
        for (StoredMessage next = spilled.takeAlmostDue(nowMillis);
                next != null;
                next = spilled.takeAlmostDue(nowMillis)) {
            store(count(next).delivery().message(), next.timestampMillis, nowMillis);
            forget(next);
        }
        expireSpilled(nowMillis);
        for (StoredMessage next = waiting.takeExpired(nowMillis); next != null; next = waiting.takeExpired(nowMillis))
            deadLetter(next, DeathReason.EXPIRED);
        waiting.promoteDue(nowMillis);
        awaitedUntilMillis = MessageTerms.NEVER;
        if (readyCount() > 0 && !available.isEmpty()) dispatch(nowMillis);
        boolean hasExcess = options.overflow() == QueueOptions.Overflow.DROP_HEAD && exceedsLimits(0, 0);
        if (dropDelay.update(hasExcess && expectsToDeliver(nowMillis), nowMillis)) return;
        if (hasExcess)
            while (exceedsLimits(0, 0)) {
                StoredMessage onDisk = spilled.takeOldest(waiting.firstReadyId());
                deadLetter(onDisk == null ? waiting.takeOldest() : count(onDisk), DeathReason.MAXLEN);
            }
    }

    /** Whether the queue is to be deleted, because its last consumer has gone or it was unused for too long. */
    public boolean isAbandoned(long nowMillis) {
        if (isLeftByConsumers) return true;
        long nextExpiryMillis = Math.min(waiting.nextExpiryMillis(), spilled.nextExpiryMillis());
        return nowMillis >= unusedUntilMillis() && UnusedQueue.isDue(options, usedMillis, nextExpiryMillis, nowMillis);
    }

    /** When time alone changes the queue next; {@link MessageTerms#NEVER} if it will not. */
    public long wakeMillis() {
        return Math.min(
                Math.min(waiting.nextChangeMillis(), spilled.nextChangeMillis()),
                Math.min(Math.min(awaitedUntilMillis, dropDelay.endMillis()), unusedUntilMillis()));
    }

    /** The heap of all messages, including the held ones. */
    public long bytes() {
        return bytes;
    }

    public Set<C> consumers() {
        return consumers.keySet();
    }

    public QueueCounts counts() {
        return new QueueCounts(
                readyCount(),
                held,
                waiting.delayedCount() + spilled.delayedCount(),
                0,
                listening,
                0,
                published,
                delivered,
                acknowledged,
                dead);
    }

    private long unusedUntilMillis() {
        if (options.unusedMillis() == NONE || listening > 0 || held > 0) return MessageTerms.NEVER;
        if (UnusedQueue.waitsForDelayed(options, waiting.delayedCount() + spilled.delayedCount()))
            return MessageTerms.NEVER;
        return usedMillis + Math.min(options.unusedMillis(), MessageHeaders.NUMBER_MAX);
    }

    /** Ready messages that only wait for a consumer's socket take no room. Their bytes are estimated from the average of all ready ones. */
    private boolean hasRoomFor(int more, long moreBytes) {
        if (!exceedsLimits(more, moreBytes)) return true;
        long unsent = Math.min(readyCount(), roomOfWritingConsumers());
        if (unsent == 0) return false;
        double share = (double) unsent / readyCount();
        long unsentBytes = Math.round(share * (waiting.readyBodyBytes() + spilled.readyBodyBytes()));
        return !exceedsLimits(more - unsent, moreBytes - unsentBytes);
    }

    private boolean expectsToDeliver(long nowMillis) {
        for (Consumer consumer : consumers.values())
            if (consumer.isWriting
                    && consumer.held.size() < consumer.prefetch
                    && nowMillis < consumer.writingSinceMillis + WRITE_AWAITED_MILLIS) return true;
        return false;
    }

    private long roomOfWritingConsumers() {
        long room = 0;
        for (Consumer consumer : consumers.values())
            if (consumer.isWriting) room += Math.max(0, Math.min(UNSENT_MAX, consumer.prefetch - consumer.held.size()));
        return room;
    }

    private boolean exceedsLimits(long more, long moreBytes) {
        return (options.lengthMax() != NONE && readyCount() + more > options.lengthMax())
                || (options.bytesMax() != NONE
                        && waiting.readyBodyBytes() + spilled.readyBodyBytes() + moreBytes > options.bytesMax());
    }

    /** Hands out one message at a time, round robin, and sends each consumer its share as one delivery. */
    private void dispatch(long nowMillis) {
        Optional<C> single = options.singleActiveConsumer() ? activeConsumer() : Optional.empty();
        Map<C, Share> shares = new LinkedHashMap<>();
        List<C> unserved = new ArrayList<>(0);
        while (readyCount() > 0 && !available.isEmpty()) {
            C key = single.isPresent() ? single.get() : nextInTurn(unserved, nowMillis);
            if (key == null || !available.remove(key)) break;
            Consumer consumer = consumer(key);
            QueueDelivery next = handNext(key, consumer, nowMillis);
            if (next == null) {
                unserved.add(key);
                continue;
            }
            Share share = shares.computeIfAbsent(key, first -> new Share());
            share.deliveries.add(next);
            share.bytes += heapBytes(next.message());
            consumer.writingSinceMillis = nowMillis;
            if (share.bytes >= deliveryBytesMax) available.remove(key);
        }
        available.addAll(unserved);
        shares.forEach((key, share) -> {
            consumer(key).isWriting = true;
            available.remove(key);
            effects.deliver(key, share.deliveries);
        });
    }

    /** The first available consumer of the highest priority that has room. Null while all of those are writing. */
    private @Nullable C nextInTurn(List<C> unserved, long nowMillis) {
        C next = available.iterator().next();
        if (!hasPriorities) return next;
        for (C key : available) if (consumer(key).priority > consumer(next).priority) next = key;
        for (Map.Entry<C, Consumer> each : consumers.entrySet()) {
            Consumer other = each.getValue();
            long untilMillis = other.writingSinceMillis + WRITE_AWAITED_MILLIS;
            if (other.priority > consumer(next).priority
                    && other.held.size() < other.prefetch
                    && untilMillis > nowMillis
                    && !unserved.contains(each.getKey())) {
                awaitedUntilMillis = untilMillis;
                return null;
            }
        }
        return next;
    }

    private static final class Share {
        final List<QueueDelivery> deliveries = new ArrayList<>();
        long bytes;
    }

    /** A consumer that has stopped listening stays active while it holds messages: they may return, and must come before later ones. */
    private Optional<C> activeConsumer() {
        return consumers.entrySet().stream()
                .filter(entry ->
                        entry.getValue().prefetch > 0 || !entry.getValue().held.isEmpty())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Null if no message is ready that the consumer has not skipped. */
    private @Nullable QueueDelivery handNext(C key, Consumer consumer, long nowMillis) {
        expireSpilled(nowMillis);
        StoredMessage message = waiting.takeNext(consumer.skipped);
        if (spilled.hasNextBefore(message)) {
            if (message != null) waiting.add(message, Long.MAX_VALUE);
            message = loaded < LOADED_MIN || storage.canTrackMore() ? count(spilled.takeNext()) : null;
        }
        if (message == null) return null;
        QueueDelivery delivery = message.delivery();
        consumer.held.put(message.id, message);
        held++;
        delivered++;
        updateAvailability(key, consumer);
        return delivery;
    }

    private void settle(StoredMessage message, Outcome outcome, long nowMillis) {
        held--;
        usedMillis = nowMillis;
        message.wasDelivered |= outcome != Outcome.SKIP;
        switch (outcome) {
            case ACK -> {
                forget(message);
                acknowledged++;
            }
            case REJECT -> deadLetter(message, DeathReason.REJECTED);
            case RELEASE, SKIP -> requeue(message, 0, nowMillis);
            case REQUEUE -> {
                if (message.failures < Integer.MAX_VALUE) message.failures++;
                if (options.deliveriesMax() != NONE && message.failures >= options.deliveriesMax())
                    deadLetter(message, DeathReason.DELIVERY_LIMIT);
                else requeue(message, options.retryPauseMillis(message.failures), nowMillis);
            }
        }
    }

    private void requeue(StoredMessage message, long pauseMillis, long nowMillis) {
        if (message.isOnce) {
            deadLetter(message, DeathReason.EXPIRED);
            return;
        }
        message.dueMillis = nowMillis + Math.min(pauseMillis, MessageHeaders.NUMBER_MAX);
        waiting.add(message, nowMillis);
    }

    private void deadLetter(StoredMessage message, DeathReason reason) {
        dead++;
        effects.deadLetter(message.delivery().message(), reason);
        forget(message);
    }

    private void expireSpilled(long nowMillis) {
        for (StoredMessage next = spilled.takeExpired(nowMillis); next != null; next = spilled.takeExpired(nowMillis))
            deadLetter(count(next), DeathReason.EXPIRED);
    }

    /** Counts a message that has left its line on the disk. */
    private StoredMessage count(StoredMessage fromDisk) {
        bytes += fromDisk.bytes;
        loaded++;
        return fromDisk;
    }

    private void forget(StoredMessage message) {
        bytes -= message.bytes;
        if (message.place == null) return;
        loaded--;
        message.place.free();
    }

    private long readyCount() {
        return waiting.readyCount() + spilled.readyCount();
    }

    private void updateAvailability(C key, Consumer consumer) {
        if (!consumer.isWriting && consumer.held.size() < consumer.prefetch) available.add(key);
        else available.remove(key);
    }

    private Consumer consumer(C key) {
        return Objects.requireNonNull(consumers.get(key), "the owner names only consumers that it has subscribed");
    }
}
