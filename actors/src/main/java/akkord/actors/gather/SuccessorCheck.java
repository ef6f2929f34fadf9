package akkord.actors.gather;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.AskPattern;
import akka.persistence.JournalProtocol;
import akka.persistence.Persistence;
import akka.persistence.typed.PersistenceId;
import akkord.persistence.journal.ReplicatedJournal;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the journal whether another actor has written under a persistence id. The check stores no event: it reads the id's highest
 * sequence number, which every journal plugin must read consistently. In the built-in journal the concurrent reads of a node share
 * one round to a majority of the voters, and a single voter needs none.
 */
final class SuccessorCheck {
    private static final String DEFAULT_PLUGIN = "";

    private SuccessorCheck() {}

    /**
     * Completes with true if the actor's state was current at some moment after this call. Fails if the journal does not answer.
     *
     * @param sequenceNr of the actor's last event; no write may be in flight
     * @param isEmpty whether the actor's state is that of an id without events
     */
    static CompletableFuture<Boolean> isCurrent(
            ActorSystem<?> system, PersistenceId id, long sequenceNr, boolean isEmpty) {
        ActorRef<Object> journal =
                Adapter.toTyped(Persistence.get(system).journalFor(DEFAULT_PLUGIN, ConfigFactory.empty()));
        Duration timeout = system.settings().config().getDuration("akkord.journal.write-timeout");
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        // the replay of an empty range returns only the highest sequence number
        AskPattern.<Object, Object>ask(
                        journal,
                        replyTo -> new JournalProtocol.ReplayMessages(1, 0, 0, id.id(), Adapter.toClassic(replyTo)),
                        timeout,
                        system.scheduler())
                .whenCompleteAsync(
                        (reply, failure) -> {
                            if (reply instanceof JournalProtocol.RecoverySuccess read)
                                result.complete(read.highestSequenceNr() <= sequenceNr
                                        // ids without events share one sequence number, which grows whenever an id is
                                        // forgotten
                                        || isEmpty
                                                && ReplicatedJournal.get(system)
                                                        .hasNoHistory(id.id(), read.highestSequenceNr()));
                            else
                                result.completeExceptionally(
                                        reply instanceof JournalProtocol.ReplayMessagesFailure failed
                                                ? failed.cause()
                                                : failure);
                        },
                        Runnable::run);
        return result;
    }
}
