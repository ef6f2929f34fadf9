package akkord.protocol.security.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Certificates and private keys as text (RFC 7468), also where a file of properties has made one line of them. */
final class Pem {

    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");

    private Pem() {}

    static boolean isPem(String text) {
        return text.contains("-----BEGIN ");
    }

    /** At least one. */
    static List<Certificate> certificates(String text) throws GeneralSecurityException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<Certificate> found = new ArrayList<>();
        int end = 0;
        for (Matcher block = BLOCK.matcher(text); block.find(); end = block.end())
            if (block.group(1).equals("CERTIFICATE"))
                found.add(factory.generateCertificate(new ByteArrayInputStream(bytes(block))));
        if (text.indexOf("-----BEGIN CERTIFICATE", end) >= 0)
            throw new CertificateException("its last certificate is cut short");
        if (found.isEmpty()) throw new CertificateException("there is no certificate in it");
        return found;
    }

    /** The first one: PKCS#8, encrypted or not, PKCS#1 or SEC 1. */
    static PrivateKey privateKey(String text, PublicKey certified, char[] password)
            throws GeneralSecurityException, IOException {
        for (Matcher block = BLOCK.matcher(text); block.find(); ) {
            PKCS8EncodedKeySpec key =
                    switch (block.group(1)) {
                        case "PRIVATE KEY" -> new PKCS8EncodedKeySpec(bytes(block));
                        case "ENCRYPTED PRIVATE KEY" -> decrypted(bytes(block), password);
                        case "RSA PRIVATE KEY", "EC PRIVATE KEY" -> wrapped(bytes(block), certified);
                        default -> null;
                    };
            if (key != null)
                return KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(key);
        }
        throw new KeyException("there is no private key in it; one that is encrypted must be PKCS#8");
    }

    private static PKCS8EncodedKeySpec wrapped(byte[] key, PublicKey certified) {
        byte[] version = Der.of(Der.INTEGER, new byte[] {0});
        return new PKCS8EncodedKeySpec(
                Der.of(Der.SEQUENCE, version, Der.algorithmOf(certified), Der.of(Der.OCTET_STRING, key)));
    }

    private static PKCS8EncodedKeySpec decrypted(byte[] bytes, char[] password) throws IOException, KeyException {
        EncryptedPrivateKeyInfo key = new EncryptedPrivateKeyInfo(bytes);
        // Java 17 names only the family here; the parameters know the cipher.
        String algorithm =
                key.getAlgName().equals("PBES2") ? key.getAlgParameters().toString() : key.getAlgName();
        try {
            Cipher cipher = Cipher.getInstance(algorithm);
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password)),
                    key.getAlgParameters());
            return key.getKeySpec(cipher);
        } catch (GeneralSecurityException wrong) {
            throw new KeyException("ssl.key.password does not open the private key", wrong);
        }
    }

    private static byte[] bytes(Matcher block) {
        return Base64.getMimeDecoder().decode(block.group(2));
    }
}
