package akkord.persistence.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/** Tests each kind of request that tiering needs, with one small object. */
public final class StoreCheck {

    private StoreCheck() {}

    public static void run(ObjectStore store) throws IOException {
        String folder = "check-" + UUID.randomUUID() + "/";
        String key = folder + "check";
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        store.putShortLived(key, Content.of(bytes));
        byte[] read = store.get(key, 1, bytes.length - 1);
        List<String> listed = new ArrayList<>();
        store.list(folder, listed::add);
        store.delete(key);
        if (!Arrays.equals(read, Arrays.copyOfRange(bytes, 1, bytes.length)) || !listed.equals(List.of(key)))
            throw new StoreException(
                    StoreException.Kind.MISCONFIGURED,
                    store.nameOf(key) + " was stored, but reading a range of it or listing it gave a wrong result",
                    null);
    }
}
