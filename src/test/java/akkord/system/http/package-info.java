/** Plain HTTP at real nodes. */
package akkord.system.http;
