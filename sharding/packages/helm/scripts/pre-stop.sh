# Delays SIGTERM while stopping this node would refuse writes. Kubernetes alone does not: an update deletes the last pod whether or
# not the others are ready, and a ready pod may have fallen behind since.
ordinal=${POD_NAME##*-}
misses=0
while ((SECONDS < {{ int .Values.stopWaitSeconds }})); do
  # The pods ask in turn, 4 s apart, so that two that wait for the same replica do not stop together.
  if (($(date +%s) % (4 * {{ int .Values.nodes }}) == 4 * (ordinal % {{ int .Values.nodes }}))); then
    status=$({{ include "akkord.curl" . }}/health/can-stop --output /dev/null --write-out '%{http_code}')
    # 28 is curl's timeout: a busy node is asked again. One whose port is closed does not serve.
    (($? == 28)) || [[ $status == 503 ]] || exit 0
    # Without its Service the release is being uninstalled, and the other pods will not return. A single miss may be DNS's fault.
    if getent hosts {{ include "akkord.domain" . }} >/dev/null; then misses=0; elif ((++misses == 3)); then exit 0; fi
    sleep 1
  fi
  sleep 0.5
done
