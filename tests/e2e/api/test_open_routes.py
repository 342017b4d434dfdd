"""Only health checks, metrics, the logins and the API's description respond without credentials."""

from harness import main
from api.test_api_v5 import V5Test

METRICS = {"GET /metrics", "GET /api/v5/prometheus/stats", "GET /api/v5/prometheus/auth"}
ALWAYS_OPEN = {
    "GET /status",
    "GET /api/v4/healthz",
    "GET /api/v4/readyz",
    "GET /api/v4/openapi.json",
    "POST /api/v4/auth",
    "GET /api/v5/status",
    "GET /api/v5/load_rebalance/availability_check",
    "GET /api/v5/meshmq/healthz",
    "GET /api/v5/meshmq/openapi.json",
    "POST /api/v5/login",
}


class OpenRoutes(V5Test):
    def open_routes(self):
        found = set()
        for path, methods in self.api.document["paths"].items():
            for method in map(str.upper, methods):
                target = path.replace("{", "").replace("}", "")
                body = {"username": "admin", "password": "public"} if method in ("POST", "PUT") else None
                if self.api.raw(method, target, body, credentials=False).status != 401:
                    found.add(f"{method} {path}")
        return found

    def test_with_shipped_settings(self):
        self.start()
        self.assertEqual(self.open_routes(), ALWAYS_OPEN | METRICS)

    def test_metrics_can_require_credentials(self):
        self.start(settings={"prometheus.auth": "on"})
        self.assertEqual(self.open_routes(), ALWAYS_OPEN)


if __name__ == "__main__":
    main()
