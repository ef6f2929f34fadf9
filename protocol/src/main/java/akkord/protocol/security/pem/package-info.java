/**
 * Certificates and private keys in PEM, and the cipher suites for all their kinds. The node shares these classes with the JVM client,
 * whose jar has them too, so they know the JDK only.
 */
@NullMarked
package akkord.protocol.security.pem;

import org.jspecify.annotations.NullMarked;
