// Javadoc's overview opens on the tab with all packages. Select the application API instead.
window.addEventListener('load', () => document.getElementById('all-packages-table-tab1')?.click())
