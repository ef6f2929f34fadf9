package akkord.protocol.security.pem;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts private keys. PBES2 (RFC 8018) is taken apart here because the JDK reads it only with AES-128 and AES-256, while
 * {@code openssl req} of OpenSSL 3.0 encrypts with triple DES.
 */
final class EncryptedKeys {

    private static final String PBES2 = "1.2.840.113549.1.5.13";
    private static final String PBKDF2 = "1.2.840.113549.1.5.12";
    private static final String HMAC_SHA1 = "1.2.840.113549.2.7";
    private static final int ITERATIONS_MAX = 10_000_000;
    private static final int TRADITIONAL_SALT_BYTES = 8;

    private static final Map<String, String> KEY_DERIVATIONS = Map.of(
            HMAC_SHA1,
            "PBKDF2WithHmacSHA1",
            "1.2.840.113549.2.8",
            "PBKDF2WithHmacSHA224",
            "1.2.840.113549.2.9",
            "PBKDF2WithHmacSHA256",
            "1.2.840.113549.2.10",
            "PBKDF2WithHmacSHA384",
            "1.2.840.113549.2.11",
            "PBKDF2WithHmacSHA512");

    private static final List<CbcCipher> CIPHERS = List.of(
            new CbcCipher("DES-EDE3-CBC", "1.2.840.113549.3.7", "DESede", 24),
            new CbcCipher("AES-128-CBC", "2.16.840.1.101.3.4.1.2", "AES", 16),
            new CbcCipher("AES-192-CBC", "2.16.840.1.101.3.4.1.22", "AES", 24),
            new CbcCipher("AES-256-CBC", "2.16.840.1.101.3.4.1.42", "AES", 32));

    private record CbcCipher(String openSslName, String objectIdentifier, String algorithm, int keyBytes) {

        static CbcCipher of(String nameOrIdentifier) throws KeyException {
            return CIPHERS.stream()
                    .filter(one ->
                            List.of(one.openSslName, one.objectIdentifier).contains(nameOrIdentifier))
                    .findFirst()
                    .orElseThrow(() -> unsupported(nameOrIdentifier));
        }

        byte[] decrypt(byte[] encrypted, byte[] key, byte[] iv) throws GeneralSecurityException {
            Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
            cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, 0, keyBytes, algorithm), new IvParameterSpec(iv));
            return decryptKey(cipher, encrypted);
        }
    }

    private EncryptedKeys() {}

    /** The PrivateKeyInfo in an EncryptedPrivateKeyInfo (RFC 5958). */
    static byte[] pkcs8(byte[] encoded, char[] password) throws GeneralSecurityException, IOException {
        Der.Value whole = Der.read(encoded);
        Der.Value scheme = whole.child(0);
        byte[] encrypted = whole.child(1).as(Der.OCTET_STRING);
        if (scheme.child(0).objectIdentifier().equals(PBES2)) return pbes2(scheme.child(1), encrypted, password);
        EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(encoded);
        if (info.getAlgParameters() == null) throw unsupported(info.getAlgName());
        Cipher cipher = Cipher.getInstance(info.getAlgName());
        cipher.init(
                Cipher.DECRYPT_MODE,
                SecretKeyFactory.getInstance(info.getAlgName()).generateSecret(new PBEKeySpec(password)),
                info.getAlgParameters());
        return decryptKey(cipher, encrypted);
    }

    private static byte[] pbes2(Der.Value parameters, byte[] encrypted, char[] password)
            throws GeneralSecurityException {
        String derivation = parameters.child(0).child(0).objectIdentifier();
        if (!derivation.equals(PBKDF2)) throw unsupported(derivation);
        Der.Value pbkdf2 = parameters.child(0).child(1);
        String hash = HMAC_SHA1;
        for (Der.Value optional : pbkdf2.children())
            if (optional.tag() == Der.SEQUENCE) hash = optional.child(0).objectIdentifier();
        String factory = KEY_DERIVATIONS.get(hash);
        if (factory == null) throw unsupported(hash);
        byte[] salt = pbkdf2.child(0).as(Der.OCTET_STRING);
        int iterations = pbkdf2.child(1).integer().intValue();
        if (salt.length == 0 || iterations < 1 || iterations > ITERATIONS_MAX)
            throw unsupported(iterations + " iterations and a salt of " + salt.length + " bytes");
        CbcCipher cipher = CbcCipher.of(parameters.child(1).child(0).objectIdentifier());
        byte[] key = SecretKeyFactory.getInstance(factory)
                .generateSecret(new PBEKeySpec(password, salt, iterations, cipher.keyBytes() * Byte.SIZE))
                .getEncoded();
        return cipher.decrypt(encrypted, key, parameters.child(1).child(1).as(Der.OCTET_STRING));
    }

    /** A PEM block with the header DEK-Info. Its key is derived as by OpenSSL's EVP_BytesToKey, with MD5 and one iteration. */
    static byte[] traditional(byte[] encrypted, String cipherName, String hexIv, char[] password)
            throws GeneralSecurityException {
        CbcCipher cipher = CbcCipher.of(cipherName);
        byte[] iv = HexFormat.of().parseHex(hexIv);
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        for (byte[] digest = {}; key.size() < cipher.keyBytes(); key.writeBytes(digest)) {
            md5.update(digest);
            md5.update(new String(password).getBytes(UTF_8));
            digest = md5.digest(Arrays.copyOf(iv, TRADITIONAL_SALT_BYTES));
        }
        return cipher.decrypt(encrypted, key.toByteArray(), iv);
    }

    private static byte[] decryptKey(Cipher cipher, byte[] encrypted) throws KeyPasswordException {
        try {
            byte[] key = cipher.doFinal(encrypted);
            // One wrong password in 256 gives valid padding.
            Der.read(key).child(1);
            return key;
        } catch (GeneralSecurityException wrong) {
            throw new KeyPasswordException(wrong);
        }
    }

    private static KeyException unsupported(String scheme) {
        return new KeyException("the encryption of the private key (" + scheme
                + ") is not supported; convert the key with `openssl pkcs8 -topk8 -v2 aes-256-cbc`");
    }
}
