package akkord.system.mutation;

import akkord.protocol.security.pem.Der;
import akkord.protocol.security.pem.Pem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The private keys whose DER the project reads itself. */
@Execution(ExecutionMode.CONCURRENT)
class DerMutationTest {

    private static final char[] PASSWORD = "secret".toCharArray();

    @Test
    void encryptedKeys() throws Exception {
        KeyPair keys = keys("EC", 256);
        byte[] zeros = new byte[16];
        byte[] secret = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                .generateSecret(new PBEKeySpec(PASSWORD, zeros, 1, 128))
                .getEncoded();
        Cipher aes = Cipher.getInstance("AES/CBC/PKCS5Padding");
        aes.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(secret, "AES"), new IvParameterSpec(zeros));
        byte[] saltOrIv = Der.of(Der.OCTET_STRING, zeros);
        byte[] pbkdf2 = algorithm(
                "2a864886f70d01050c",
                Der.of(Der.SEQUENCE, saltOrIv, integer(1), algorithm("2a864886f70d0209", new byte[0])));
        byte[] pbes2 = algorithm(
                "2a864886f70d01050d", Der.of(Der.SEQUENCE, pbkdf2, algorithm("608648016503040102", saltOrIv)));
        check(
                "ENCRYPTED PRIVATE KEY",
                keys,
                Der.of(
                        Der.SEQUENCE,
                        pbes2,
                        Der.of(Der.OCTET_STRING, aes.doFinal(keys.getPrivate().getEncoded()))));
    }

    @Test
    void traditionalDsaKeys() throws Exception {
        check(
                "DSA PRIVATE KEY",
                keys("DSA", 1024),
                Der.of(Der.SEQUENCE, integer(0), integer(23), integer(11), integer(4), integer(18), integer(3)));
    }

    private static void check(String label, KeyPair keys, byte[] valid) throws Exception {
        Mutator.check(List.of(valid), GeneralSecurityException.class, input -> {
            String pem = "-----BEGIN %s-----\n%s\n-----END %s-----"
                    .formatted(label, Base64.getEncoder().encodeToString(input), label);
            try {
                Pem.privateKey(pem, keys.getPublic(), PASSWORD);
            } catch (IOException alsoDeclared) {
                throw new KeyException(alsoDeclared);
            }
        });
    }

    private static KeyPair keys(String algorithm, int bits) throws GeneralSecurityException {
        SecureRandom repeatable = SecureRandom.getInstance("SHA1PRNG");
        repeatable.setSeed(1);
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits, repeatable);
        return generator.generateKeyPair();
    }

    private static byte[] algorithm(String identifier, byte[] parameters) {
        return Der.of(Der.SEQUENCE, Der.of(0x06, HexFormat.of().parseHex(identifier)), parameters);
    }

    private static byte[] integer(int value) {
        return Der.of(Der.INTEGER, new byte[] {(byte) value});
    }
}
