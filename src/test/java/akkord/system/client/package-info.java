/** Akkord's own clients against a real node: the jar for JVM programs, and those generated for other languages. */
package akkord.system.client;
