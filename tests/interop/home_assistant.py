"""Home Assistant's core and MQTT integration, without the frontend. It runs in Home Assistant's own environment.

usage: home_assistant.py CONFIG_DIRECTORY

Each line of the input is a JSON array: the name of a method of `Commands`, and its arguments. Each result is a line.
"""

import asyncio
import json
import logging
import sys

import aiohttp
from homeassistant import bootstrap, config_entries, core, core_config, loader
from homeassistant.setup import async_setup_component


class Commands:
    def __init__(self, hass):
        self.hass = hass

    async def add_mqtt(self, form, authority):
        """Fills in the integration's dialog. Returns its errors."""
        flow = await self.hass.config_entries.flow.async_init("mqtt", context={"source": "user"})
        other = {"set_client_cert": False, "set_ca_cert": "custom", "certificate": await self.upload(authority)}
        result = await self.hass.config_entries.flow.async_configure(flow["flow_id"], {**form, "other_settings": other})
        return result.get("errors")

    async def upload(self, path):
        user = await self.hass.auth.async_create_system_user("uploads", group_ids=["system-admin"])
        token = self.hass.auth.async_create_access_token(await self.hass.auth.async_create_refresh_token(user))
        async with aiohttp.ClientSession(headers={"Authorization": f"Bearer {token}"}) as session:
            with open(path, "rb") as file:
                url = f"http://127.0.0.1:{self.hass.http.server_port}/api/file_upload"
                response = await session.post(url, data={"file": file}, raise_for_status=True)
            return (await response.json())["file_id"]

    async def states(self):
        return {state.entity_id: state.state for state in self.hass.states.async_all()}

    async def turn_on(self, entity):
        await self.hass.services.async_call("switch", "turn_on", {"entity_id": entity}, blocking=True)


async def main():
    logging.basicConfig(level=logging.WARNING)
    hass = core.HomeAssistant(sys.argv[1])
    hass.config.skip_pip = True
    loader.async_setup(hass)
    hass.config_entries = config_entries.ConfigEntries(hass, {})
    await bootstrap.async_load_base_functionality(hass)
    await core_config.async_process_ha_core_config(hass, {})
    for domain in ("homeassistant", "http", "file_upload"):
        assert await async_setup_component(hass, domain, {}), domain
    await hass.async_start()
    while line := await asyncio.to_thread(sys.stdin.readline):
        name, *arguments = json.loads(line)
        print(json.dumps(await getattr(Commands(hass), name)(*arguments)), flush=True)
    await hass.async_stop()


asyncio.run(main())
