package akkord.system;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;

/**
 * Members of one group, of either protocol and each in a thread, that share a topic. They can be held where they are about to
 * give partitions up, so that a rebalance lasts for as long as a test needs it.
 */
final class RebalancingGroup implements AutoCloseable {

    final String name;
    private final String servers;
    private final String protocol;
    private final String topic;
    private final int partitions;
    private final Map<String, Set<Integer>> owned = new ConcurrentHashMap<>();
    private final Map<Integer, Long> committed = new ConcurrentHashMap<>();
    private final Queue<String> faults = new ConcurrentLinkedQueue<>();
    private final List<ReadingMember> members = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile CountDownLatch held = new CountDownLatch(0);

    RebalancingGroup(String servers, String protocol, String topic, int partitions) {
        this.servers = servers;
        this.protocol = protocol;
        this.topic = topic;
        this.partitions = partitions;
        this.name = "interrupted-" + protocol;
    }

    void add(String member) {
        owned.put(member, Set.of());
        ReadingMember reading = new ReadingMember(servers, protocol, topic, name, member, new CheckingListener(member));
        members.add(reading);
        Thread thread = new Thread(reading::run, member);
        thread.setUncaughtExceptionHandler((of, failure) -> faults.add(member + " failed: " + failure));
        thread.start();
        threads.add(thread);
    }

    /** From now on nobody gives anything up. */
    void hold() {
        held = new CountDownLatch(1);
    }

    void letGo() {
        held.countDown();
    }

    Set<Integer> ownedBy(String member) {
        return Set.copyOf(owned.getOrDefault(member, Set.of()));
    }

    /** Whether each has so many, and all are somebody's. */
    boolean isShared(int ofEach) {
        Set<Integer> all = new HashSet<>();
        owned.values().forEach(all::addAll);
        return all.size() == partitions && owned.values().stream().allMatch(some -> some.size() == ofEach);
    }

    /** Whether everything up to {@code end} is read and committed, or something is wrong. */
    boolean isDone(long end) {
        return !faults.isEmpty()
                || (committed.size() == partitions
                        && committed.values().stream().allMatch(next -> next == end));
    }

    List<String> faults() {
        return List.copyOf(faults);
    }

    Map<Integer, Long> committed() {
        return Map.copyOf(committed);
    }

    @Override
    public void close() throws InterruptedException {
        letGo();
        members.forEach(ReadingMember::end);
        for (Thread thread : threads) thread.join();
    }

    private final class CheckingListener implements ReadingMember.Listener {

        private final String member;

        CheckingListener(String member) {
            this.member = member;
        }

        @Override
        public void owns(Set<Integer> partitions) {
            if (partitions.size() < ownedBy(member).size()) awaitLetGo();
            owned.put(member, partitions);
        }

        private void awaitLetGo() {
            try {
                held.await();
            } catch (InterruptedException unexpected) {
                throw new AssertionError(unexpected);
            }
        }

        @Override
        public void begins(int partition, long offset) {
            long promised = committed.getOrDefault(partition, 0L);
            if (offset < promised)
                faults.add(member + " begins partition " + partition + " at " + offset + ", where " + promised
                        + " was committed");
        }

        @Override
        public void read(int partition, long offset, String value) {}

        @Override
        public void kept(int partition, long next) {
            if (next < committed.getOrDefault(partition, -1L))
                faults.add("of partition " + partition + " " + next + " is known, more was committed");
        }

        @Override
        public void committed(int partition, long next) {
            committed.merge(partition, next, Math::max);
        }
    }
}
