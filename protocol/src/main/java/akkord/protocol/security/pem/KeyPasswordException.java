package akkord.protocol.security.pem;

import java.security.KeyException;

/** A private key is encrypted, and its password is missing or wrong. The caller knows which setting to name. */
public final class KeyPasswordException extends KeyException {

    private static final long serialVersionUID = 1L;

    KeyPasswordException(Throwable cause) {
        super("the private key is encrypted, and its password is missing or wrong", cause);
    }
}
