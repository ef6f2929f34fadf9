import java.util.ArrayList;
import java.util.List;

/**
 * {@code Connections SERVER TOPIC CONNECTIONS}: opens as many connections and commits an offset on each. It then prints "open", and
 * keeps them until it is ended.
 */
public final class Connections {

    private static final String GROUP = "connected";
    private static final int AT_ONCE = 100;

    public static void main(String[] args) throws Exception {
        int connections = Integer.parseInt(args[2]);
        String coordinator = Committer.coordinators(args[0], List.of(GROUP)).get(GROUP);
        List<Wire> open = new ArrayList<>();
        while (open.size() < connections) {
            List<Wire> waiting = new ArrayList<>();
            while (waiting.size() < AT_ONCE && open.size() + waiting.size() < connections) waiting.add(new Wire(coordinator));
            open.addAll(waiting);
            while (!waiting.isEmpty()) {
                for (Wire wire : waiting) wire.send(Committer.commit(GROUP, args[1], 1));
                List<Wire> again = new ArrayList<>();
                for (Wire wire : waiting) if (!Committer.accepted(wire.receive())) again.add(wire);
                waiting = again;
            }
        }
        System.out.println("open");
        Thread.sleep(Long.MAX_VALUE);
        for (Wire wire : open) wire.close();
    }
}
