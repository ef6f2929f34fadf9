package akkord.protocol.memory.core;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.memory.core.MemoryLedger.Holder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MemoryLedgerTest {

    private static final long MIB = 1 << 20;
    private static final long SECOND = 1_000_000_000;
    private static final long CAPACITY = 64 * MIB;
    private static final MemoryLimits LIMITS = new MemoryLimits(CAPACITY, CAPACITY, 5 * SECOND, MIB);

    private final MemoryLedger<String> ledger = new MemoryLedger<>(LIMITS);

    private Holder<String> holding(String name, Pool pool, long bytes) {
        Holder<String> holder = new Holder<>(name, pool);
        ledger.add(holder, bytes);
        return holder;
    }

    private List<String> request(String name, long bytes) {
        return ledger.request(new Holder<>(name, Pool.IN_FLIGHT), bytes);
    }

    @Test
    void largeRequestsWaitInOrderWhileSmallOnesPass() {
        Holder<String> first = holding("first", Pool.IN_FLIGHT, 50 * MIB);

        assertThat(request("large", 10 * MIB)).isEmpty();
        assertThat(request("later", MIB)).as("it fits, but is behind another").isEmpty();
        assertThat(request("small", 1000)).containsExactly("small");
        assertThat(ledger.close(first)).containsExactly("large", "later");
    }

    @Test
    void aPoolGetsItsGuaranteedShareWhateverTheOthersHold() {
        holding("connections", Pool.HTTP_CONNECTIONS, 2 * CAPACITY);

        assertThat(request("first", 10 * MIB)).containsExactly("first");
        assertThat(request("second", 10 * MIB)).isEmpty();
    }

    @Test
    void aStreamThatHoldsHalfOfWhatIsLeftDoesNotHoldUpOthers() {
        Holder<String> stream = holding("stream", Pool.IN_FLIGHT, 30 * MIB);

        assertThat(ledger.request(stream, 4 * MIB)).isEmpty();
        assertThat(request("other", 4 * MIB)).containsExactly("other");
        assertThat(ledger.add(stream, -20 * MIB)).containsExactly("stream");
    }

    @Test
    void dataThatCanBeReadAgainIsDroppedLongBeforeAClientIsDisconnected() {
        Holder<String> droppable = new Holder<>("droppable", Pool.IN_FLIGHT, true);
        ledger.add(droppable, 10 * MIB);
        ledger.awaitClient(droppable, 0);
        ledger.awaitClient(holding("would be disconnected", Pool.IN_FLIGHT, 45 * MIB), 0);
        assertThat(ledger.evictions(SECOND)).isEmpty();

        request("waiter", 10 * MIB);

        assertThat(ledger.evictions(SECOND / 10)).isEmpty();
        assertThat(ledger.evictions(SECOND / 2)).containsExactly("droppable");
    }

    @Test
    void stalledClientsAreEvictedOnlyWhileOthersNeedMemoryAndTheLargestFirst() {
        ledger.awaitClient(holding("smaller", Pool.IN_FLIGHT, 10 * MIB), 0);
        ledger.awaitClient(holding("larger", Pool.IN_FLIGHT, 20 * MIB), 0);
        holding("waits for its partition", Pool.IN_FLIGHT, 25 * MIB);
        assertThat(ledger.evictions(60 * SECOND)).isEmpty();

        request("waiter", 10 * MIB);

        assertThat(ledger.evictions(4 * SECOND)).isEmpty();
        assertThat(ledger.evictions(5 * SECOND)).containsExactly("larger");
    }

    @Test
    void aRefusalEvictsAClientThatTricklesButNotOneThatKeepsUp() {
        Holder<String> trickling = holding("trickling", Pool.RECEIVING, 10 * MIB);
        Holder<String> steady = holding("steady", Pool.RECEIVING, 11 * MIB);
        for (long now = 0; now < 10 * SECOND; now += SECOND) {
            ledger.clientTransferred(trickling, 1000, now);
            ledger.clientTransferred(steady, MIB, now);
            ledger.awaitClient(trickling, now);
            ledger.awaitClient(steady, now);
        }

        assertThat(ledger.tryTake(new Holder<>("refused", Pool.RECEIVING), 5 * MIB))
                .isFalse();

        assertThat(ledger.evictions(10 * SECOND)).containsExactly("trickling");
        assertThat(ledger.evictions(11 * SECOND)).as("one refusal evicts once").isEmpty();
    }

    @Test
    void responsesThatNobodyReservedAreDroppedAQuarterBeyondTheBudget() {
        holding("responses", Pool.IN_FLIGHT, CAPACITY);

        assertThat(ledger.addUnlessOverdrawn(new Holder<>("one", Pool.IN_FLIGHT), 16 * MIB))
                .isTrue();
        assertThat(ledger.addUnlessOverdrawn(new Holder<>("two", Pool.IN_FLIGHT), MIB))
                .isFalse();
    }

    @Test
    void everyClientThatDoesNotStallIsServedWithinTheBudget() {
        long first = Long.getLong("seed", 1);
        System.out.println("MemoryLedgerTest -Dseed=" + first);
        for (long seed = first; seed < first + 100; seed++) new Simulation(seed).run();
    }

    /** Clients that send a request, have it handled and read the response, as at a door. Some stall, and some go away. */
    private static final class Simulation {
        private static final int CLIENTS = 60;
        private static final int STEPS_MAX = 200_000;

        /** Later departures would end a deadlock, and hide it. */
        private static final int DEPARTURES_UNTIL_STEP = 5000;

        private enum Step {
            CONNECT,
            AWAIT_RECEIVING,
            SEND,
            AWAIT_HANDLING,
            HANDLE,
            READ,
            DONE
        }

        private final class Client {
            final Holder<Client> receiving = new Holder<>(this, Pool.RECEIVING);
            final Holder<Client> inFlight = new Holder<>(this, Pool.IN_FLIGHT);
            final long requestBytes = 1 + random.nextLong(random.nextBoolean() ? 100_000 : 8 * MIB);
            final long weight = ledger.clamp(Pool.IN_FLIGHT, requestBytes * (2 + random.nextInt(20)));
            final Step stallsAt =
                    List.of(Step.SEND, Step.READ, Step.DONE, Step.DONE).get(random.nextInt(4));
            Step step = Step.CONNECT;
        }

        private final long seed;
        private final Random random;
        private final MemoryLedger<Client> ledger = new MemoryLedger<>(LIMITS);
        private final List<Client> clients = new ArrayList<>();
        private final long connectionBytes;
        private long now;

        Simulation(long seed) {
            this.seed = seed;
            random = new Random(seed);
            connectionBytes = random.nextLong(LIMITS.max(Pool.HTTP_CONNECTIONS));
        }

        void run() {
            ledger.add(new Holder<>(new Client(), Pool.HTTP_CONNECTIONS), connectionBytes);
            while (clients.size() < CLIENTS) clients.add(new Client());
            for (int steps = 0;
                    clients.stream().anyMatch(client -> client.step != client.stallsAt && client.step != Step.DONE);
                    steps++) {
                if (steps == STEPS_MAX) throw new AssertionError("clients wait for ever with seed " + seed);
                Client client = clients.get(random.nextInt(CLIENTS));
                if (steps < DEPARTURES_UNTIL_STEP && random.nextInt(1000) == 0) close(client);
                else if (client.step != client.stallsAt) advance(client);
                now += SECOND / 500;
                if (steps % 250 == 0) ledger.evictions(now).forEach(this::evict);
                check();
            }
            clients.forEach(this::close);
            assertThat(ledger.usage())
                    .as("seed " + seed)
                    .allMatch(pool ->
                            pool.pool() == Pool.HTTP_CONNECTIONS || (pool.heldBytes() == 0 && pool.waiting() == 0));
        }

        private void advance(Client client) {
            switch (client.step) {
                case CONNECT -> {
                    client.step = Step.AWAIT_RECEIVING;
                    granted(ledger.request(client.receiving, client.requestBytes));
                }
                case SEND -> {
                    ledger.clientTransferred(client.receiving, client.requestBytes, now);
                    client.step = Step.AWAIT_HANDLING;
                    granted(ledger.request(client.inFlight, client.weight));
                }
                case HANDLE -> {
                    client.step = Step.READ;
                    ledger.awaitClient(client.inFlight, now);
                    granted(ledger.add(client.inFlight, -random.nextLong(client.weight)));
                }
                case READ -> close(client);
                case AWAIT_RECEIVING, AWAIT_HANDLING, DONE -> {}
            }
        }

        private void granted(List<Client> granted) {
            for (Client client : granted) {
                if (client.step == Step.AWAIT_RECEIVING) {
                    client.step = Step.SEND;
                    ledger.awaitClient(client.receiving, now);
                } else if (client.step == Step.AWAIT_HANDLING) {
                    client.step = Step.HANDLE;
                    granted(ledger.close(client.receiving));
                }
            }
        }

        private void evict(Client client) {
            assertThat(client.step).as("an evicted client, seed " + seed).isEqualTo(client.stallsAt);
            close(client);
        }

        private void close(Client client) {
            client.step = Step.DONE;
            granted(ledger.close(client.inFlight));
            granted(ledger.close(client.receiving));
        }

        /** Beyond the capacity, a pool holds at most its guaranteed share and one request. */
        private void check() {
            long sum = connectionBytes;
            long largest = 0;
            for (Client client : clients) {
                sum += client.receiving.bytes() + client.inFlight.bytes();
                largest = Math.max(largest, client.inFlight.bytes());
            }
            boolean isWithinBounds = ledger.held(Pool.RECEIVING) <= LIMITS.max(Pool.RECEIVING)
                    && ledger.held(Pool.IN_FLIGHT) <= CAPACITY
                    && sum <= CAPACITY + 2 * LIMITS.guaranteed(Pool.IN_FLIGHT) + Math.max(largest, 8 * MIB);
            if (sum != ledger.held(Area.HEAP) || !isWithinBounds)
                throw new AssertionError("clients hold " + sum + " bytes with seed " + seed + ": " + ledger.usage());
        }
    }
}
