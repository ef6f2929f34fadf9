import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProducerMethods;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import com.google.protobuf.ByteString;
import java.time.Duration;

/**
 * Writes five past minutes of {@code akkord example}, with each user once in every ten seconds. The example's live query then starts
 * with the state that it otherwise has only after five minutes.
 *
 * <pre>
 * ShopHistory SERVER USERS
 * </pre>
 */
public final class ShopHistory {

    private static final int PANES = 30;
    private static final int PANE_MILLIS = 10_000;
    private static final int REQUEST_RECORDS = 4000;

    public static void main(String[] args) throws Exception {
        int users = Integer.parseInt(args[1]);
        try (AkkordClient client = new AkkordClient(ServerAddress.parse(args[0]), Duration.ofSeconds(120))) {
            for (int pane = PANES - 1; pane >= 0; pane--) {
                long time = System.currentTimeMillis() - (long) pane * PANE_MILLIS;
                for (int first = 0; first < users; first += REQUEST_RECORDS) {
                    ProduceRequest.Builder request = ProduceRequest.newBuilder().setTopic("shop_events");
                    for (int user = first; user < Math.min(users, first + REQUEST_RECORDS); user++)
                        request.addRecords(event(user, time));
                    var response = client.call(ProducerMethods.PRODUCE, request.build());
                    if (response.hasError()) throw new IllegalStateException(response.getError().getMessage());
                }
            }
        }
    }

    private static NewRecord.Builder event(int user, long time) {
        boolean buys = user % 25 == 0;
        String json = "{\"type\":\"" + (buys ? "purchase" : "view") + "\",\"user_id\":" + user
                + ",\"country\":\"CH\",\"item\":\"item-" + user % 5000 + "\",\"price\":" + user % 90 + ".5"
                + (buys ? ",\"quantity\":1" : "") + ",\"time\":" + time + "}";
        return NewRecord.newBuilder().setTimestampMs(time).setValue(ByteString.copyFromUtf8(json));
    }
}
