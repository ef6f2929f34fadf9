package akkord.sharding.cli.sql;

import akkord.protocol.grpc.v1.NewRecord;
import com.google.protobuf.ByteString;
import java.util.SplittableRandom;

/** Makes up the events of a shop: users sign up, look at goods and buy them. Each kind's share swings, so that the figures move. */
final class ShopEvents {

    private static final int GOODS = 5000;
    private static final String[] COUNTRIES = {"CH", "DE", "FR", "JP", "BR", "US", "IN", "NG"};

    private final SplittableRandom random = new SplittableRandom();

    /** The active users are the newest so many. */
    private final int audience;

    private long users;

    ShopEvents(int rate) {
        audience = 2 * rate;
        users = audience;
    }

    NewRecord.Builder next(long nowMillis) {
        double swing = Math.sin(nowMillis / 60_000.0);
        double draw = random.nextDouble();
        boolean isNew = draw < 0.002 * (1.2 + swing);
        boolean buys = draw > 1 - 0.04 * (1.2 - swing);
        long user = isNew ? ++users : users - random.nextInt(audience);
        int item = random.nextInt(GOODS);
        String json = "{\"type\":\"" + (isNew ? "signup" : buys ? "purchase" : "view") + "\",\"user_id\":" + user
                + ",\"country\":\""
                + COUNTRIES[(int) (user % COUNTRIES.length)] + "\",\"item\":\"item-" + item + "\",\"price\":"
                + (item % 90) + ".5"
                + (buys ? ",\"quantity\":" + (1 + random.nextInt(3)) : "") + ",\"time\":" + nowMillis + "}";
        return NewRecord.newBuilder().setValue(ByteString.copyFromUtf8(json));
    }
}
