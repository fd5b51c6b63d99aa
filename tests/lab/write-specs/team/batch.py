import json
import os
from urllib.request import Request, urlopen


def chat(url: str, token: str, model: str) -> None:
    body = {"model": model, "messages": [{"role": "user", "content": "Sum up the night's claims."}]}
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    with urlopen(Request(url, json.dumps(body).encode(), headers)) as response:
        json.load(response)


env = os.environ
chat(f"{env['BALANCER']}/api/u/{env['API_USER']}/chat/completions", env["TOKEN"], "rotation/triage")
chat(f"{env['NODES'].split()[0]}/api/rotations/chat/completions", env["AISBF_TOKEN_OPS"], "claims")
