package akkord.actors.queue.core;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.KeeperRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Shares the room of a queue that rejects when full among the writes of all nodes. A write counts from its reservation until the keeper
 * knows its messages. One that may not fit waits for the earlier ones, so no message is refused for room that stays unused. Not persisted.
 */
final class RoomReservations {

    private record Request(KeeperRequest.ReserveRoom wanted, Consumer<KeeperReply> to) {}

    private static final class Reservation {
        final KeeperReply.Room room;
        long end = Long.MAX_VALUE;
        int ticks;

        Reservation(KeeperReply.Room room) {
            this.room = room;
        }
    }

    private final QueueState state;
    private final QueueOutbox out;
    private final Map<Long, Reservation> byWrite = new HashMap<>(0);
    private final Deque<Request> waiting = new ArrayDeque<>(0);

    RoomReservations(QueueState state, QueueOutbox out) {
        this.state = state;
        this.out = out;
    }

    void reserve(KeeperRequest.ReserveRoom wanted, Consumer<KeeperReply> to) {
        waiting.add(new Request(wanted, to));
    }

    void release(KeeperRequest.ReleaseRoom ended, Consumer<KeeperReply> to) {
        Reservation reservation = byWrite.get(ended.write());
        if (reservation != null) reservation.end = ended.end();
        out.answer(to, new KeeperReply.Done());
    }

    /**
     * Answers the waiting requests, in their order, as far as their room is known.
     *
     * @param isRoomComing whether a consumer is about to take ready messages
     */
    void grant(QueueOptions options, BooleanSupplier isRoomComing) {
        if (!byWrite.isEmpty()) byWrite.values().removeIf(each -> each.end <= state.end());
        while (!waiting.isEmpty()) {
            KeeperRequest.ReserveRoom wanted = waiting.element().wanted;
            byWrite.remove(wanted.write());
            KeeperReply.Room room = new KeeperReply.Room(
                    Math.min(
                            wanted.messages(),
                            left(options.lengthMax(), state.counts().ready(), KeeperReply.Room::messages)),
                    Math.min(
                            wanted.bodyBytes(),
                            left(options.bytesMax(), state.backlog().readyBytes(), KeeperReply.Room::bodyBytes)));
            boolean isShort = room.messages() < wanted.messages() || room.bodyBytes() < wanted.bodyBytes();
            if (isShort && (!byWrite.isEmpty() || isRoomComing.getAsBoolean())) return;
            if (room.messages() > 0 && room.bodyBytes() >= 0) byWrite.put(wanted.write(), new Reservation(room));
            out.answer(waiting.remove().to, room);
        }
    }

    /** A write gets as much time as a silent consumer, since its node may have died. */
    void tick() {
        byWrite.values().removeIf(each -> ++each.ticks > QueueLimits.LEASE_TICKS);
        refuseWaiting(
                ErrorCode.COORDINATOR_NOT_AVAILABLE, "other writes have reserved the rest of the queue; try again");
    }

    void refuseWaiting(ErrorCode code, String message) {
        waiting.forEach(each -> out.refuse(each.to, code, message));
        waiting.clear();
    }

    private long left(long limit, long ready, ToLongFunction<KeeperReply.Room> size) {
        if (limit == QueueOptions.NONE) return Long.MAX_VALUE;
        return limit
                - ready
                - byWrite.values().stream()
                        .map(each -> each.room)
                        .mapToLong(size)
                        .sum();
    }
}
