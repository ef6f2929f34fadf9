package akkord.actors.gather;

import java.util.List;

/**
 * What an event-sourced actor is about: its rules, and what follows from them. {@link Journaled} does the rest and is the only
 * one to call it, from the actor's own thread.
 *
 * @param <E> what the journal keeps of each change
 * @param <S> what the events lead to; may be one object that changes
 */
public interface Decider<E, S> {

    /** Of which the journal knows nothing. */
    S empty();

    /** For each event: when the journal is read, and when it was written. */
    S apply(S state, E event);

    /** What the journal keeps in the place of all events so far; it changes no more. */
    default Object snapshot(S state) {
        return state;
    }

    /** The reverse of {@link #snapshot}. */
    S restore(Object snapshot);

    /** Whether the event calls for a snapshot, however few there are since the last one. */
    default boolean callsForSnapshot(E event) {
        return false;
    }

    /** All events have been read. */
    default void recovered(S state) {}

    /**
     * What all of {@code messages} lead to, in their order.
     *
     * @param messages commands, {@link Reminder}, and answers to what the actor has asked others
     */
    DecidedWrite<E> decide(S state, List<?> messages);

    /** Whether what the actor stands for is over, so that the journal need not keep anything of it. */
    default boolean hasEnded() {
        return false;
    }

    /** The actor has stopped, for whatever reason. */
    default void stopped() {}
}
