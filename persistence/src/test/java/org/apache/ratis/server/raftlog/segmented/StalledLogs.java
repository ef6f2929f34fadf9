package org.apache.ratis.server.raftlog.segmented;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog.Task;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.DataBlockingQueue;

/** Holds up the threads that write Raft logs, as a stalled disk does. Create it before the journals, with no others in the JVM. */
public final class StalledLogs implements AutoCloseable {

    private final Map<String, DataBlockingQueue<Task>> queues = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();

    @SuppressWarnings("unchecked")
    public StalledLogs() {
        CodeInjectionForTesting.put(SegmentedRaftLogWorker.RUN_WORKER, (node, none, arguments) -> {
            queues.put(node.toString(), (DataBlockingQueue<Task>) arguments[0]);
            return true;
        });
    }

    public void stall(int nodeId) {
        Task stall = new Task() {
            @Override
            void execute() {
                resumed.join();
            }

            @Override
            long getEndIndex() {
                return 0;
            }
        };
        assertThat(queues.get(Integer.toString(nodeId)).offer(stall)).isTrue();
    }

    public void resume() {
        resumed.complete(null);
    }

    @Override
    public void close() {
        resume();
        CodeInjectionForTesting.remove(SegmentedRaftLogWorker.RUN_WORKER);
    }
}
