package akkord.protocol.security.pem;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.DSAPrivateKeySpec;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Certificates and private keys as text (RFC 7468), also where a file of properties has made one line of them. */
public final class Pem {

    /** OpenSSL's traditional formats name the cipher and the IV of an encrypted key in two headers. */
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN (?<label>[A-Z0-9 ]+|RSA-PSS PRIVATE KEY)-----"
            + "(?:\\s*Proc-Type: *4,ENCRYPTED\\s*DEK-Info: *(?<cipher>[\\w-]+),(?<iv>(?:\\p{XDigit}{2}){8,16}))?"
            + "(?<base64>[^-]*)-----END \\k<label>-----");

    private Pem() {}

    public static boolean isPem(String text) {
        return text.contains("-----BEGIN ");
    }

    /** At least one. */
    public static List<X509Certificate> certificates(String text) throws GeneralSecurityException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509Certificate> found = new ArrayList<>();
        int end = 0;
        for (Matcher block = BLOCK.matcher(text); block.find(); end = block.end())
            if (block.group("label").endsWith("CERTIFICATE"))
                found.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(bytes(block))));
        if (text.indexOf("-----BEGIN CERTIFICATE", end) >= 0)
            throw new CertificateException("its last certificate is cut short");
        if (found.isEmpty()) throw new CertificateException("there is no certificate in it");
        return found;
    }

    /**
     * The first private key: PKCS#8, PKCS#1, SEC 1 or OpenSSL's form for DSA, each encrypted or not.
     *
     * @param certified the public key of its certificate, which tells the algorithm
     * @throws KeyPasswordException if the key is encrypted, and the password does not open it
     */
    public static PrivateKey privateKey(String text, PublicKey certified, char[] password)
            throws GeneralSecurityException, IOException {
        for (Matcher block = BLOCK.matcher(text); block.find(); ) {
            KeySpec key =
                    switch (block.group("label")) {
                        case "PRIVATE KEY" -> new PKCS8EncodedKeySpec(bytes(block));
                        case "ENCRYPTED PRIVATE KEY" ->
                            new PKCS8EncodedKeySpec(EncryptedKeys.pkcs8(bytes(block), password));
                        case "RSA PRIVATE KEY", "RSA-PSS PRIVATE KEY", "EC PRIVATE KEY" ->
                            wrapped(traditional(block, password), certified);
                        case "DSA PRIVATE KEY" -> dsa(Der.read(traditional(block, password)));
                        default -> null;
                    };
            if (key != null) return generate(key, certified.getAlgorithm());
        }
        throw new KeyException("there is no private key in it");
    }

    private static PrivateKey generate(KeySpec key, String algorithm) throws GeneralSecurityException {
        try {
            return KeyFactory.getInstance(algorithm).generatePrivate(key);
        } catch (InvalidKeySpecException unfit) {
            throw new KeyException(
                    "the private key is damaged, or is not " + algorithm + " as its certificate is", unfit);
        }
    }

    private static byte[] traditional(Matcher block, char[] password) throws GeneralSecurityException {
        String cipher = block.group("cipher");
        return cipher == null
                ? bytes(block)
                : EncryptedKeys.traditional(bytes(block), cipher, block.group("iv"), password);
    }

    private static KeySpec wrapped(byte[] key, PublicKey certified) throws KeyException {
        byte[] version = Der.of(Der.INTEGER, new byte[] {0});
        return new PKCS8EncodedKeySpec(
                Der.of(Der.SEQUENCE, version, Der.algorithmOf(certified), Der.of(Der.OCTET_STRING, key)));
    }

    /** The fields are version, p, q, g, the public key and the private key. */
    private static KeySpec dsa(Der.Value key) throws KeyException {
        return new DSAPrivateKeySpec(
                key.child(5).integer(),
                key.child(1).integer(),
                key.child(2).integer(),
                key.child(3).integer());
    }

    private static byte[] bytes(Matcher block) throws GeneralSecurityException {
        try {
            return Base64.getMimeDecoder().decode(block.group("base64"));
        } catch (IllegalArgumentException damaged) {
            throw new GeneralSecurityException("its block " + block.group("label") + " is damaged", damaged);
        }
    }
}
