package akkord.sharding.cli.produce;

import akkord.protocol.grpc.v1.AbortTransactionRequest;
import akkord.protocol.grpc.v1.BeginTransactionRequest;
import akkord.protocol.grpc.v1.CommitTransactionRequest;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.Transaction;
import akkord.protocol.grpc.v1.TransactionsMethods;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ProduceStream;
import akkord.sharding.client.RequestStream;
import akkord.sharding.client.ServerRefusedException;
import akkord.sharding.client.Servers;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Writes all records in one transaction. Resent requests are deduplicated, so it fails over to another node when its
 * own goes away.
 */
final class TransactionalStream implements RequestStream, AutoCloseable {

    private static final String COMMITTED = "The transaction was committed before that.";
    private static final String NOT_KNOWN =
            "Whether the transaction was committed is not known: see whether its records"
                    + " can be read before you write them again.";

    /** Long enough for a coordinator failover, and short enough to report a lasting outage soon. */
    private static final Duration BEGIN_WITHIN = Duration.ofSeconds(15);

    private final Servers servers;
    private final ProduceStream.Listener listener;
    private final Duration timeout;
    private final Deque<ProduceRequest> unanswered = new ArrayDeque<>();
    private final Object ending = new Object();
    private volatile AkkordClient node;
    private ProduceStream stream;
    private Transaction transaction;
    private boolean isOver;
    /** A commit request was sent and its response was lost. */
    private boolean mayBeCommitted;

    private TransactionalStream(
            Servers servers,
            AkkordClient node,
            Transaction transaction,
            Duration timeout,
            ProduceStream.Listener listener) {
        this.servers = servers;
        this.node = node;
        this.transaction = transaction;
        this.timeout = timeout;
        this.listener = listener;
        this.stream = node.produceStream(this::answered);
    }

    /** @param timeout the transaction timeout, after which the node aborts it */
    static TransactionalStream begin(
            Servers servers, String transactionalId, Duration timeout, ProduceStream.Listener listener)
            throws InterruptedException {
        BeginTransactionRequest begin = BeginTransactionRequest.newBuilder()
                .setTransactionalId(transactionalId)
                // keeps an earlier attempt that a slow node delivers late from fencing this producer
                .setSender(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE))
                .setTimeoutMs((int) timeout.toMillis())
                .build();
        long end = System.nanoTime() + BEGIN_WITHIN.toNanos();
        AkkordClient node = servers.any();
        while (true) {
            try {
                Transaction begun = node.call(TransactionsMethods.BEGIN, begin).getTransaction();
                return new TransactionalStream(servers, node, begun, timeout, listener);
            } catch (ServerRefusedException refused) {
                if (!Servers.isAway(refused) || System.nanoTime() - end > 0) {
                    node.close();
                    throw refused;
                }
                node = servers.instead(node, refused);
            }
        }
    }

    @Override
    public void send(ProduceRequest request) throws InterruptedException {
        ProduceRequest written = inTransaction(request);
        try {
            stream.send(written);
        } catch (ServerRefusedException lost) {
            failOver(lost);
        }
    }

    private synchronized ProduceRequest inTransaction(ProduceRequest request) {
        ProduceRequest written = request.toBuilder().setTransaction(transaction).build();
        unanswered.add(written);
        return written;
    }

    private void answered(ProduceRequest request, ProduceResponse response) {
        synchronized (this) {
            unanswered.poll();
            if (response.hasTransaction()) transaction = response.getTransaction();
        }
        listener.answered(request, response);
    }

    @Override
    public void finish(Duration atMost) throws InterruptedException {
        while (true) {
            try {
                stream.finish(atMost);
                return;
            } catch (ServerRefusedException lost) {
                failOver(lost);
            }
        }
    }

    /** Connects to another node and resends the unanswered requests. Those already written are deduplicated. */
    private void failOver(ServerRefusedException lost) throws InterruptedException {
        ServerRefusedException why = lost;
        while (true) {
            node = servers.instead(node, why);
            stream = node.produceStream(this::answered);
            try {
                for (ProduceRequest request : requestsToResend()) stream.send(request);
                return;
            } catch (ServerRefusedException alsoLost) {
                why = alsoLost;
            }
        }
    }

    private synchronized List<ProduceRequest> requestsToResend() {
        List<ProduceRequest> requestsToResend = unanswered.stream()
                .map(request -> request.toBuilder().setTransaction(transaction).build())
                .toList();
        unanswered.clear();
        unanswered.addAll(requestsToResend);
        return requestsToResend;
    }

    @Override
    public synchronized long unansweredRecords() {
        return unanswered.stream().mapToLong(ProduceRequest::getRecordsCount).sum();
    }

    private synchronized Transaction latest() {
        return transaction;
    }

    /** After {@link #finish}. */
    void commit() throws InterruptedException {
        CommitTransactionRequest commit =
                CommitTransactionRequest.newBuilder().setTransaction(latest()).build();
        synchronized (ending) {
            if (isOver) awaitEndOfProcess();
            while (!isOver) {
                try {
                    node.call(TransactionsMethods.COMMIT, commit);
                    isOver = true;
                } catch (ServerRefusedException lost) {
                    mayBeCommitted |= !isRefusal(lost);
                    node = servers.instead(node, lost);
                }
            }
        }
    }

    /** Whether the coordinator refused the call, which then had no effect. */
    private static boolean isRefusal(ServerRefusedException why) {
        return why.code() == Status.Code.FAILED_PRECONDITION;
    }

    /**
     * Blocks until the JVM exits. The interrupt hook has already printed the outcome, and no other message may follow.
     */
    private static void awaitEndOfProcess() throws InterruptedException {
        new CountDownLatch(1).await();
    }

    /**
     * Aborts after a failure.
     *
     * @return an exception with the cause and the outcome; null if the transaction was committed after all
     */
    @Nullable
    CommandFailedException failed(RuntimeException why) throws InterruptedException {
        synchronized (ending) {
            if (isOver) awaitEndOfProcess();
            String outcome = abort();
            if (outcome.equals(COMMITTED)) return null;
            String reason = String.valueOf(why.getMessage());
            return new CommandFailedException(reason + (reason.endsWith(".") ? " " : ". ") + outcome);
        }
    }

    /**
     * Aborts the transaction. Thread-safe.
     *
     * @return a sentence that describes the outcome
     */
    String abort() {
        AbortTransactionRequest abort =
                AbortTransactionRequest.newBuilder().setTransaction(latest()).build();
        synchronized (ending) {
            if (isOver) return COMMITTED;
            isOver = true;
            try {
                end(TransactionsMethods.ABORT, abort);
                return "The transaction was aborted: none of its records can be read.";
            } catch (ServerRefusedException refused) {
                if (mayBeCommitted) return isRefusal(refused) && isCommitted() ? COMMITTED : NOT_KNOWN;
                if (isRefusal(refused))
                    return "The transaction was ended by somebody else: none of its records can be read.";
                return "The transaction will not be committed, and ends by itself in " + timeout.toSeconds()
                        + " s at the latest: " + refused.getMessage();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return mayBeCommitted ? NOT_KNOWN : "The transaction will not be committed.";
            }
        }
    }

    /** Repeats the commit, which succeeds if the transaction is already committed. */
    private boolean isCommitted() {
        try {
            end(
                    TransactionsMethods.COMMIT,
                    CommitTransactionRequest.newBuilder()
                            .setTransaction(latest())
                            .build());
            return true;
        } catch (ServerRefusedException refused) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private <Q, R> void end(MethodDescriptor<Q, R> how, Q request) throws InterruptedException {
        try {
            node.call(how, request);
        } catch (ServerRefusedException lost) {
            if (!Servers.isAway(lost)) throw lost;
            try (AkkordClient other = servers.any()) {
                other.call(how, request);
            }
        }
    }

    @Override
    public void close() {
        node.close();
    }
}
