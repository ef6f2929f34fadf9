package akkord.protocol.services.access;

import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.security.Authorizer;
import akkord.protocol.security.listener.ListenerSecurity;

/** Who may come in at the gRPC port, what they may do, and how much they may take. */
public record DoorSecurity(ListenerSecurity listener, Authorizer authorizer, QuotaLedger quotas) {
    public static final DoorSecurity OPEN = new DoorSecurity(ListenerSecurity.OPEN, Authorizer.NONE, QuotaLedger.NONE);
}
