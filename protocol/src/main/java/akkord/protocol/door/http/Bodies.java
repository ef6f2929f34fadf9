package akkord.protocol.door.http;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import akka.japi.Pair;
import akka.stream.KillSwitches;
import akka.stream.UniqueKillSwitch;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Receives bodies of requests and messages of WebSockets, within bounds on each, on its time, and on all together. Any thread. */
final class Bodies {

    /** For so long what was refused is still taken and dropped: many clients see no answer while they cannot send. */
    private static final Duration LINGER = Duration.ofSeconds(2);

    private final ActorSystem<?> system;
    private final HttpSettings settings;
    private final AtomicLong heldBytes = new AtomicLong();

    Bodies(ActorSystem<?> system, HttpSettings settings) {
        this.system = system;
        this.settings = settings;
    }

    Share share() {
        return new Share();
    }

    /** @throws HttpError when a body of this size is too large */
    void checkSize(long bytes) {
        if (bytes > settings.bodyBytesMax())
            throw new HttpError(
                    413,
                    "the body is larger than " + settings.bodyBytesMax()
                            + " bytes (akkord.http.body-size-max); send it in parts");
    }

    /** Completes when it is time to answer a request whose body nobody wants. */
    CompletionStage<Done> drop(Source<ByteString, ?> parts) {
        Arrival arrival = new Arrival(share());
        arrival.refuse(new HttpError(400, "no body is expected"));
        return arrival.run(parts).handle((nothing, refused) -> Done.done());
    }

    private Cancellable after(Duration time, Runnable action) {
        return system.scheduler().scheduleOnce(time, action, system.executionContext());
    }

    /** The bytes that one request or socket holds. */
    final class Share {

        private long bytes;
        private boolean isClosed;

        /** Fails with an {@link HttpError}. */
        CompletionStage<byte[]> receive(Source<ByteString, ?> parts) {
            return new Arrival(this).run(parts);
        }

        /** Of a body that has come in one piece. */
        byte[] receive(ByteString whole) {
            checkSize(whole.size());
            take(whole.size());
            return whole.toArray();
        }

        synchronized void take(int more) {
            if (isClosed) return;
            if (heldBytes.addAndGet(more) > settings.bodiesBytesMax()) {
                heldBytes.addAndGet(-more);
                throw new HttpError(
                        503, "this node holds as many bodies as it may (akkord.http.bodies-size-max); try again");
            }
            bytes += more;
        }

        synchronized void giveBack(long less) {
            if (isClosed) return;
            bytes -= less;
            heldBytes.addAndGet(-less);
        }

        synchronized void close() {
            giveBack(bytes);
            isClosed = true;
        }
    }

    /** One body on its way. Its stream is cut only after the answer, since cutting it may end the connection. */
    private final class Arrival {

        private final Share share;
        private final CompletableFuture<byte[]> whole = new CompletableFuture<>();
        private ByteArrayOutputStream received = new ByteArrayOutputStream();
        private @Nullable HttpError refusal;

        Arrival(Share share) {
            this.share = share;
        }

        CompletionStage<byte[]> run(Source<ByteString, ?> parts) {
            Cancellable timeout = after(settings.bodyTimeout(), this::timeOut);
            Pair<UniqueKillSwitch, CompletionStage<Done>> stream = parts.viaMat(
                            KillSwitches.<ByteString>single(), Keep.right())
                    .toMat(Sink.foreach(this::add), Keep.both())
                    .run(system);
            stream.second().whenComplete((done, failure) -> {
                if (failure != null) refuse(new HttpError(400, "the body has broken off"));
                end();
            });
            return whole.whenComplete((body, refused) -> {
                timeout.cancel();
                if (refused != null) after(LINGER, stream.first()::shutdown);
            });
        }

        private synchronized void add(ByteString part) {
            if (refusal != null) return;
            try {
                checkSize((long) received.size() + part.size());
                share.take(part.size());
                received.writeBytes(part.toArrayUnsafe());
            } catch (HttpError tooMuch) {
                refuse(tooMuch);
            }
        }

        private void timeOut() {
            refuse(new HttpError(
                    408,
                    "the body has not ended within " + settings.bodyTimeout().toSeconds()
                            + " s (akkord.http.body-timeout)"));
            end();
        }

        private synchronized void refuse(HttpError why) {
            if (refusal != null) return;
            refusal = why;
            share.giveBack(received.size());
            received = new ByteArrayOutputStream();
            after(LINGER, this::end);
        }

        private void end() {
            HttpError why;
            byte[] body;
            synchronized (this) {
                why = refusal;
                body = received.toByteArray();
                received = new ByteArrayOutputStream();
            }
            if (why == null) whole.complete(body);
            else whole.completeExceptionally(why);
        }
    }
}
