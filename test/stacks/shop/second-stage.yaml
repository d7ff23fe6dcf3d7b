# Added by the soak test to the deployments that it kills. The client can make this change only after the rollout of web.
services:
  worker:
    environment: { RELEASE: "${RELEASE}" }
    depends_on:
      web: { condition: service_healthy }
