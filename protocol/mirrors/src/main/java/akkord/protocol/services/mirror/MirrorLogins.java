package akkord.protocol.services.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.grpc.v1.MirrorSource;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.security.authentication.ClusterSecret;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.google.protobuf.InvalidProtocolBufferException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts a mirror's client properties for the journal with AES-GCM, under a key from the cluster's secret. Without a secret the key comes
 * from the cluster's id, so only the data folder's rights protect a password. Any thread.
 */
public final class MirrorLogins {

    /** The property of an encrypted source: the nonce and the cipher text, in Base64. */
    private static final String ENCRYPTED = "akkord.encrypted";

    /** Among the encrypted properties of an exported login: the only schema registry that may get it. */
    private static final String REGISTRY = "akkord.registry";

    private static final String PURPOSE = "key of the logins of mirrors";
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final List<byte[]> secretKeys;

    public MirrorLogins(Optional<ClusterSecret> secret) {
        secretKeys = secret.filter(known -> !known.isTemporary())
                .map(known -> known.keys(PURPOSE))
                .orElse(List.of());
    }

    /**
     * Encrypts a login for a backup, tied to all its addresses, so that an edited backup cannot send it elsewhere. Empty if it cannot be
     * read, or if the cluster has no secret, because anybody could then decrypt it.
     */
    Optional<MirrorImage.Source> exported(MirrorImage.Source stored, String registry, String clusterId) {
        if (secretKeys.isEmpty()) return Optional.empty();
        return decrypted(stored, clusterId).map(plain -> {
            Map<String, String> properties = new HashMap<>(plain.properties());
            properties.putIfAbsent(REGISTRY, registry);
            return encrypted(new MirrorImage.Source(plain.servers(), properties), secretKeys.get(0));
        });
    }

    static boolean isForRegistry(MirrorImage.Source decrypted, String registry) {
        return decrypted.properties().getOrDefault(REGISTRY, registry).equals(registry);
    }

    /** Returns the source with only the properties that its operator gave. */
    static MirrorImage.Source asGiven(MirrorImage.Source decrypted) {
        Map<String, String> properties = new HashMap<>(decrypted.properties());
        properties.keySet().removeAll(Set.of(REGISTRY, MirrorImage.SITE_PROPERTY));
        return new MirrorImage.Source(decrypted.servers(), properties);
    }

    /** The source encrypted with the key in use. It is unchanged if it is so already, or cannot be read. */
    MirrorImage.Source encrypted(MirrorImage.Source source, String clusterId) {
        if (source.properties().isEmpty()) return source;
        byte[] key = keys(clusterId).get(0);
        if (decrypted(source, key).isPresent()) return source;
        return decrypted(source, clusterId).map(plain -> encrypted(plain, key)).orElse(source);
    }

    /** Empty if this node has no secret with which the source was encrypted. */
    Optional<MirrorImage.Source> decrypted(MirrorImage.Source source, String clusterId) {
        if (!source.properties().containsKey(ENCRYPTED)) return Optional.of(source);
        return keys(clusterId).stream()
                .flatMap(key -> decrypted(source, key).stream())
                .findFirst();
    }

    private List<byte[]> keys(String clusterId) {
        List<byte[]> keys = new ArrayList<>(secretKeys);
        keys.add(Hashing.sha256().hashString(PURPOSE + " " + clusterId, UTF_8).asBytes());
        return keys;
    }

    private static MirrorImage.Source encrypted(MirrorImage.Source plain, byte[] key) {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        try {
            byte[] text = cipher(Cipher.ENCRYPT_MODE, key, nonce, plain.servers())
                    .doFinal(MirrorSource.newBuilder()
                            .putAllProperties(plain.properties())
                            .build()
                            .toByteArray());
            // The site is no secret. Connections use only its encrypted copy.
            return MirroredSite.with(
                    new MirrorImage.Source(
                            plain.servers(),
                            Map.of(ENCRYPTED, Base64.getEncoder().encodeToString(Bytes.concat(nonce, text)))),
                    MirroredSite.of(plain));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every JDK has AES-GCM", missing);
        }
    }

    private static Optional<MirrorImage.Source> decrypted(MirrorImage.Source source, byte[] key) {
        String stored = source.properties().get(ENCRYPTED);
        if (stored == null) return Optional.empty();
        byte[] bytes = Base64.getDecoder().decode(stored);
        try {
            byte[] text = cipher(Cipher.DECRYPT_MODE, key, bytes, source.servers())
                    .doFinal(bytes, NONCE_BYTES, bytes.length - NONCE_BYTES);
            return Optional.of(new MirrorImage.Source(
                    source.servers(), MirrorSource.parseFrom(text).getPropertiesMap()));
        } catch (AEADBadTagException | InvalidProtocolBufferException anotherKey) {
            return Optional.empty();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every JDK has AES-GCM", missing);
        }
    }

    /** The servers are authenticated too, so a login is never sent to another address than it was stored for. */
    private static Cipher cipher(int mode, byte[] key, byte[] beginsWithNonce, String servers)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, beginsWithNonce, 0, NONCE_BYTES));
        cipher.updateAAD(servers.getBytes(UTF_8));
        return cipher;
    }
}
