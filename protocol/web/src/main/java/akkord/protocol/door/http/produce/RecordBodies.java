package akkord.protocol.door.http.produce;

import akkord.protocol.door.http.HttpContext;
import akkord.protocol.door.http.format.JsonKeys;
import akkord.protocol.door.http.format.RecordsReader;
import com.typesafe.config.Config;

/** Makes the readers of posted records, with the limits of {@code akkord.http.produce}. */
public record RecordBodies(int elementsMax, JsonKeys jsonKeys) {

    public static RecordBodies of(HttpContext context) {
        Config produce = context.config().getConfig("produce");
        return new RecordBodies(produce.getInt("elements-max"), JsonKeys.of(produce.getBoolean("normalize-json-keys")));
    }

    public RecordsReader reader(byte[] body) {
        return new RecordsReader(body, elementsMax, jsonKeys);
    }
}
