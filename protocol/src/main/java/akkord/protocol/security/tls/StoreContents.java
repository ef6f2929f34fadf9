package akkord.protocol.security.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import akkord.protocol.config.TextFile;
import akkord.protocol.security.pem.KeyPasswordException;
import akkord.protocol.security.pem.Pem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The contents of the key store and the trust store, as PEM text or with one character per byte; empty for a store that
 * is not set. The format is detected from the contents.
 */
record StoreContents(String keys, String trust) {

    private static final String KEY_STORE = "ssl.keystore.location";
    private static final String TRUST_STORE = "ssl.truststore.location";

    /** @throws IllegalArgumentException if a file cannot be read */
    static StoreContents read(TlsSettings settings) {
        return new StoreContents(
                contents(
                        settings,
                        KEY_STORE,
                        settings.text("ssl.keystore.key") + settings.text("ssl.keystore.certificate.chain")),
                contents(settings, TRUST_STORE, settings.text("ssl.truststore.certificates")));
    }

    private static String contents(TlsSettings settings, String location, String inline) {
        String named = settings.text(location);
        if (named.isEmpty()) return inline;
        if (!inline.isEmpty())
            throw new IllegalArgumentException(location + " is set, and so is that store's text: leave one out");
        StringBuilder all = new StringBuilder();
        for (String file : Files.exists(Path.of(named)) ? new String[] {named} : named.split(",", -1))
            all.append(file(location, Path.of(file.strip())));
        return all.toString();
    }

    private static String file(String location, Path file) {
        try {
            String bytes = Files.readString(file, ISO_8859_1);
            // UTF-16 has a NUL beside each character of PEM.
            String contents = Pem.isPem(bytes.replace("\0", "")) ? TextFile.read(file) : bytes;
            // An empty trust store must not be taken for none, which means the JDK's authorities.
            if (contents.isEmpty()) throw new IllegalArgumentException(location + ": " + file + " is empty");
            return contents;
        } catch (NoSuchFileException missing) {
            throw new IllegalArgumentException(location + ": there is no file " + file.toAbsolutePath(), missing);
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(location + ": cannot read " + file + ": " + unreadable, unreadable);
        }
    }

    /** @throws IllegalArgumentException if a store cannot be used */
    TlsMaterial open(TlsSettings settings) {
        String at = TRUST_STORE;
        try {
            KeyStore trusted = trustStore(settings.text("ssl.truststore.password"));
            at = KEY_STORE;
            String ofStore = settings.text("ssl.keystore.password");
            String ofKey = settings.text("ssl.key.password");
            char[] password = (ofKey.isEmpty() ? ofStore : ofKey).toCharArray();
            return TlsMaterial.of(keyStore(ofStore, password), password, trusted);
        } catch (GeneralSecurityException | IOException | IllegalArgumentException unusable) {
            String store = (at.equals(KEY_STORE) ? "key store " : "trust store ") + settings.text(at);
            String why = Objects.requireNonNullElse(unusable.getMessage(), "it is no whole PEM, PKCS12 or JKS");
            if (unusable instanceof KeyPasswordException) why = "ssl.key.password does not open the private key";
            throw new IllegalArgumentException("cannot use the " + store.strip() + ": " + why, unusable);
        }
    }

    private KeyStore keyStore(String storePassword, char[] keyPassword) throws GeneralSecurityException, IOException {
        if (!keys.isEmpty() && !Pem.isPem(keys)) return binary(keys, storePassword);
        KeyStore store = emptyStore();
        if (keys.isEmpty()) return store;
        Certificate[] chain = Pem.certificates(keys).toArray(Certificate[]::new);
        store.setKeyEntry("key", Pem.privateKey(keys, chain[0].getPublicKey(), keyPassword), keyPassword, chain);
        return store;
    }

    /** Returns null if no trust store is set. */
    private @Nullable KeyStore trustStore(String password) throws GeneralSecurityException, IOException {
        if (trust.isEmpty()) return null;
        KeyStore store = Pem.isPem(trust) ? emptyStore() : binary(trust, password);
        if (Pem.isPem(trust))
            for (Certificate authority : Pem.certificates(trust))
                store.setCertificateEntry("authority-" + store.size(), authority);
        if (store.size() == 0)
            throw new CertificateException("no trusted certificate is seen in it; is ssl.truststore.password set?");
        return store;
    }

    /** The JDK's PKCS12 reads JKS, too. */
    private static KeyStore binary(String contents, String password) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(
                new ByteArrayInputStream(contents.getBytes(ISO_8859_1)),
                password.isEmpty() ? null : password.toCharArray());
        return store;
    }

    /** JKS, since it stays in memory: PKCS12 would stretch a password at each use. */
    static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    @Override
    public String toString() {
        return "the contents of a key store and a trust store";
    }
}
