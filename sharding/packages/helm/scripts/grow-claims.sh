# Arguments: the size, and the claims. A claim that does not exist or is not bound yet fails the Job's pod, which is restarted.
account=/var/run/secrets/kubernetes.io/serviceaccount
size=$1
shift
host=$KUBERNETES_SERVICE_HOST
if [[ $host == *:* ]]; then host=[$host]; fi
failed=0
for claim; do
  curl --silent --show-error --fail-with-body --noproxy "$KUBERNETES_SERVICE_HOST" --max-time 30 --cacert $account/ca.crt \
    --header @<(echo "Authorization: Bearer $(<$account/token)") --header 'Content-Type: application/merge-patch+json' \
    --request PATCH --data "{\"spec\":{\"resources\":{\"requests\":{\"storage\":\"$size\"}}}}" \
    "https://$host:$KUBERNETES_SERVICE_PORT/api/v1/namespaces/$(<$account/namespace)/persistentvolumeclaims/$claim" || failed=1
done
exit $failed
