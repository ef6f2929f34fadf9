package akkord.protocol.security.pem;

import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.Map;

/** Checks that a private key belongs to a certificate. Half-way through a renewal the key is new and the certificate is not. */
public final class KeyPairs {

    private static final Map<String, String> SIGNATURES =
            Map.of("EC", "SHA256withECDSA", "EdDSA", "EdDSA", "DSA", "SHA256withDSA");

    private KeyPairs() {}

    public static void check(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
        if (!match(key, certificate))
            throw new KeyException(
                    "the private key is not that of the certificate " + certificate.getSubjectX500Principal());
    }

    private static boolean match(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
        if (key instanceof RSAKey rsa)
            return certificate.getPublicKey() instanceof RSAKey certified
                    && rsa.getModulus().equals(certified.getModulus());
        String algorithm = SIGNATURES.get(key.getAlgorithm());
        if (algorithm == null) return true;
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update(certificate.getEncoded());
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update(certificate.getEncoded());
        return signature.verify(signed);
    }
}
